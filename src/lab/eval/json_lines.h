#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::eval {

/// Calls `take` with the JSON object of each line, and with the line's number, from 1. Ignores
/// empty lines. Returns the first error, which then names the line: "line 3 is not JSON: ...".
[[nodiscard]] Result<void> read_json_lines(
    std::string_view text,
    const std::function<Result<void>(const boost::json::object& object, std::size_t line)>& take);

/// Returns a JSON value as people write it: texts without quotes, "4.5" instead of "4.5E0", commas
/// between the values of a list, and spaces between those of an object.
[[nodiscard]] std::string in_words(const boost::json::value& value);

/// Returns a member that is a text, or a number or a boolean in words.
[[nodiscard]] std::optional<std::string> text_at(const boost::json::object& object,
                                                 std::string_view key);

}  // namespace murmur::eval
