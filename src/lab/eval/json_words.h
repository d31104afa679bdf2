#pragma once

#include <boost/json/fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace murmur::eval {

/// Returns a JSON value as people write it: texts without quotes, "4.5" instead of "4.5E0", commas
/// between the values of a list, and spaces between those of an object.
[[nodiscard]] std::string in_words(const boost::json::value& value);

/// Returns a member that is a text, or a number or a boolean in words.
[[nodiscard]] std::optional<std::string> text_at(const boost::json::object& object,
                                                 std::string_view key);

}  // namespace murmur::eval
