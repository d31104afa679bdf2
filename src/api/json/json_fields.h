#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <string_view>

// Reads JSON from another program, in which anything may be missing or have another type. Include
// this header only in .cc files.
namespace murmur::cli {

/// Return the member if it is an object or an array, otherwise null.
[[nodiscard]] const boost::json::object* object_at(const boost::json::object& from,
                                                   std::string_view key);
[[nodiscard]] const boost::json::array* array_at(const boost::json::object& from,
                                                 std::string_view key);

// Return the member if it has this type, otherwise an empty text, 0 or false.
[[nodiscard]] std::string text_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] std::uint64_t count_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] double number_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] bool flag_at(const boost::json::object& from, std::string_view key);

}  // namespace murmur::cli
