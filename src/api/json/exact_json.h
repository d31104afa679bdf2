#pragma once

#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

// JSON values whose numbers keep their text. Boost.JSON alone rounds numbers of 16 digits or more,
// and writes 19.99 as 1.999E1.

namespace murmur::openai {

struct ExactJson {
  boost::json::value value;  ///< null after an error
  boost::system::error_code error;
  std::size_t parsed_bytes = 0;
};

/// Parses one value. A number that is no integer of 64 bits becomes a string that no JSON text can
/// contain, and that only the functions below understand.
[[nodiscard]] ExactJson parse_exactly(std::string_view text, std::size_t depth_max,
                                      const boost::json::storage_ptr& memory = {});
/// Returns the text of such a number; nothing for any other value.
[[nodiscard]] std::optional<std::string_view> kept_number(const boost::json::value& value);
/// Returns compact JSON, with each number as it was parsed.
[[nodiscard]] std::string write_exactly(const boost::json::value& value);

}  // namespace murmur::openai
