#include "base/mime.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/key_spelling.h"
#include "base/text.h"

namespace murmur {
namespace {

/// Removes a parameter's value, which may be in quotes, and the semicolon after it.
std::string take_parameter_value(std::string_view& rest) {
  rest = trimmed(rest);
  if (!rest.starts_with('"')) { return std::string(trimmed(take_before(rest, ";"))); }
  std::string value;
  for (rest.remove_prefix(1); !rest.empty() && rest.front() != '"'; rest.remove_prefix(1)) {
    // Browsers send any other backslash as it is.
    if (rest.starts_with(R"(\")") || rest.starts_with(R"(\\)")) { rest.remove_prefix(1); }
    value += rest.front();
  }
  take_before(rest, ";");
  return value;
}

constexpr signed char kNoDigit = -1;
constexpr signed char kSkipped = -2;
/// The value of each byte in base64, in the standard alphabet and in that for URLs.
constexpr auto kDigitValues = [] {
  constexpr std::string_view kShared =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  std::array<signed char, 256> values{};
  values.fill(kNoDigit);
  for (std::size_t i = 0; i < kShared.size(); ++i) {
    values.at(static_cast<unsigned char>(kShared[i])) = static_cast<signed char>(i);
  }
  values['+'] = values['-'] = 62;
  values['/'] = values['_'] = 63;
  values[' '] = values['\r'] = values['\n'] = kSkipped;
  return values;
}();

}  // namespace

std::string header_token(std::string_view text) { return lowered(trimmed(text)); }

std::string_view take_before(std::string_view& rest, std::string_view end) {
  const std::string_view text = rest.substr(0, rest.find(end));
  rest.remove_prefix(std::min(rest.size(), text.size() + end.size()));
  return text;
}

std::map<std::string, std::string> header_parameters(std::string_view rest) {
  std::map<std::string, std::string> parameters;
  take_before(rest, ";");
  while (!rest.empty()) {
    std::string name = header_token(take_before(rest, "="));
    parameters.emplace(std::move(name), take_parameter_value(rest));
  }
  return parameters;
}

std::optional<std::string> from_loose_base64(std::string_view text) {
  text = text.substr(0, text.find_last_not_of("= \r\n") + 1);
  std::string bytes(text.size() / 4 * 3 + 2, '\0');
  char* out = bytes.data();
  const signed char* const values = kDigitValues.data();
  unsigned group = 0;
  unsigned bits = 0;
  for (const char digit : text) {
    const signed char value = values[static_cast<unsigned char>(digit)];
    if (value == kSkipped) { continue; }
    if (value == kNoDigit) { return std::nullopt; }
    group = group << 6U | static_cast<unsigned char>(value);
    bits += 6;
    if (bits < 8) { continue; }
    bits -= 8;
    *out++ = static_cast<char>(group >> bits);
  }
  if (bits == 6) { return std::nullopt; }  // a digit without a byte
  bytes.resize(static_cast<std::size_t>(out - bytes.data()));
  return bytes;
}

}  // namespace murmur
