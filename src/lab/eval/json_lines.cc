#include "lab/eval/json_lines.h"

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <string>

#include "base/key_spelling.h"
#include "base/text.h"

namespace murmur::eval {

Result<void> read_json_lines(
    std::string_view text,
    const std::function<Result<void>(const boost::json::object& object, std::size_t line)>& take) {
  std::size_t number = 0;
  const auto complain = [&number](const std::string& what) {
    return Error{"line " + std::to_string(number) + " " + what};
  };
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    ++number;
    if (trimmed(line).empty()) { continue; }
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(line, error);
    if (error) { return complain("is not JSON: " + error.message()); }
    if (!value.is_object()) { return complain("is not a JSON object"); }
    if (const auto taken = take(value.get_object(), number); !taken) {
      return complain(taken.error().message);
    }
  }
  return {};
}

namespace {

namespace json = boost::json;

std::string in_decimals(double number) {
  std::array<char, 400> digits{};  // the longest double has some 325
  const auto end =
      std::to_chars(digits.data(), digits.data() + digits.size(), number, std::chars_format::fixed);
  return {digits.data(), end.ptr};
}

}  // namespace

std::string in_words(const json::value& value) {
  if (const json::string* const text = value.if_string()) { return std::string(*text); }
  if (const double* const number = value.if_double()) { return in_decimals(*number); }
  if (!value.is_structured()) { return json::serialize(value); }
  std::string words;
  const auto add = [&words](const char* separator, const json::value& part) {
    words += (words.empty() ? "" : separator) + in_words(part);
  };
  if (const json::array* const items = value.if_array()) {
    for (const json::value& item : *items) { add(", ", item); }
  } else {
    for (const auto& member : value.get_object()) { add(" ", member.value()); }
  }
  return words;
}

std::optional<std::string> text_at(const json::object& object, std::string_view key) {
  const json::value* const value = value_of_key(object, key);
  if (value == nullptr || value->is_null() || value->is_structured()) { return std::nullopt; }
  return in_words(*value);
}

}  // namespace murmur::eval
