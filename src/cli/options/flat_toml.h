#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::cli {

/// One `key = value` of a configuration file. An array has any number of values.
struct Setting {
  std::string key;
  std::vector<std::string> values;
  std::size_t line = 0;  ///< 1-based
};

/// Returns "line 3: " and the message, like the parser's own errors.
[[nodiscard]] std::string in_line(const Setting& setting, const std::string& message);

/// Parses TOML with toml++, and the further spellings of strict_toml.h. A value is a text, a
/// decimal number, true or false, or an array of those. Returns the settings in the file's order.
/// Tables, dates and duplicate keys are errors that name the line.
///
/// CLI11's own reader is not used because it cuts a value at '#' even within quotes, so that a peer
/// "http://host:8411#model" would lose its model.
[[nodiscard]] Result<std::vector<Setting>> parse_flat_toml(std::string_view text);

}  // namespace murmur::cli
