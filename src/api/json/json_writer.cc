#include "api/json/json_writer.h"

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string_view>

#include "base/encoding.h"
#include "base/numbers.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

bool needs_escape(char byte) {
  return static_cast<unsigned char>(byte) < 0x20 || byte == '"' || byte == '\\';
}

void append_escape(std::string& out, char byte) {
  switch (byte) {
    case '"': out += "\\\""; return;
    case '\\': out += "\\\\"; return;
    case '\n': out += "\\n"; return;
    case '\r': out += "\\r"; return;
    case '\t': out += "\\t"; return;
    default: break;
  }
  out += "\\u00" + to_hex({&byte, 1});
}

void append_string(std::string& out, std::string_view text) {
  out += '"';
  while (!text.empty()) {
    const auto end = std::find_if(text.begin(), text.end(), needs_escape);
    const auto plain = static_cast<std::size_t>(end - text.begin());
    out += text.substr(0, plain);
    text.remove_prefix(plain);
    if (text.empty()) { break; }
    append_escape(out, text.front());
    text.remove_prefix(1);
  }
  out += '"';
}

template <class Number>
void append_number(std::string& out, Number number) {
  std::array<char, 32> digits{};
  const auto [end, ec] = std::to_chars(digits.begin(), digits.end(), number);
  out.append(digits.begin(), end);
}

}  // namespace

JsonWriter& JsonWriter::key(std::string_view name) {
  separate();
  append_string(out_, name);
  out_ += ':';
  needs_comma_ = false;
  return *this;
}

JsonWriter& JsonWriter::value(std::string_view text) {
  separate();
  if (is_valid_utf8(text)) {
    append_string(out_, text);
  } else {
    append_string(out_, to_valid_utf8(text));
  }
  return *this;
}

JsonWriter& JsonWriter::value(double number) {
  if (!std::isfinite(number)) { return null(); }
  separate();
  append_number(out_, number);
  return *this;
}

JsonWriter& JsonWriter::value(std::int64_t number) {
  separate();
  append_number(out_, number);
  return *this;
}

JsonWriter& JsonWriter::value(std::uint64_t number) {
  separate();
  append_number(out_, number);
  return *this;
}

JsonWriter& JsonWriter::raw(std::string_view json) {
  separate();
  out_ += json;
  return *this;
}

JsonWriter& JsonWriter::open(char bracket) {
  separate();
  out_ += bracket;
  needs_comma_ = false;
  return *this;
}

JsonWriter& JsonWriter::close(char bracket) {
  out_ += bracket;
  needs_comma_ = true;
  return *this;
}

void JsonWriter::separate() {
  if (needs_comma_) { out_ += ','; }
  needs_comma_ = true;
}

namespace {

/// Returns the position after the closing quote of the string that starts at `at`.
std::size_t end_of_string(std::string_view json, std::size_t at) {
  for (++at; json[at] != '"'; ++at) {
    if (json[at] == '\\') { ++at; }
  }
  return at + 1;
}

/// Returns the position of the comma or bracket after the member that starts at `at`.
std::size_t end_of_member(std::string_view json, std::size_t at) {
  std::size_t depth = 0;
  while (true) {
    switch (json[at]) {
      case '"': at = end_of_string(json, at); continue;
      case '{':
      case '[': ++depth; break;
      case ',':
        if (depth == 0) { return at; }
        break;
      case '}':
      case ']':
        if (depth == 0) { return at; }
        --depth;
        break;
      default: break;
    }
    ++at;
  }
}

/// Returns whether `quoted`, a name with its quotes and escapes, is one of `names`.
bool is_one_of(std::string_view quoted, const std::vector<std::string_view>& names) {
  const auto is_one = [&](std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  if (quoted.find('\\') == quoted.npos) { return is_one(quoted.substr(1, quoted.size() - 2)); }
  return is_one(boost::json::parse(quoted).get_string());
}

}  // namespace

MemberEdit& MemberEdit::set(std::string_view name, std::string_view value) {
  if (json_.size() > 1) { json_ += ','; }
  json_.append("\"").append(name).append("\":").append(value);
  return remove(name);
}

MemberEdit& MemberEdit::remove(std::string_view name) {
  names_.push_back(name);
  return *this;
}

std::string MemberEdit::apply(std::string_view object) const {
  constexpr std::string_view kSpace = " \t\r\n";
  std::string out = json_;
  out.reserve(object.size() + out.size() + 1);
  std::size_t at = object.find('{');
  MURMUR_ASSERT(at != object.npos);
  do {
    const std::size_t start = object.find_first_not_of(kSpace, at + 1);
    at = end_of_member(object, start);
    if (start == at) { break; }  // "{}"
    const std::string_view member = object.substr(start, at - start);
    if (is_one_of(member.substr(0, end_of_string(member, 0)), names_)) { continue; }
    if (out.size() > 1) { out += ','; }
    out += member;
  } while (object[at] == ',');
  out += '}';
  return out;
}

namespace {

constexpr std::size_t kEscapeBytes = 6;  // \uXXXX

/// Returns the code unit of the escape at `at`; 0 for anything else.
std::uint32_t escaped_unit(std::string_view json, std::size_t at) {
  const std::string_view escape = json.substr(std::min(at, json.size()), kEscapeBytes);
  if (escape.size() < kEscapeBytes || !escape.starts_with("\\u")) { return 0; }
  return as_number<std::uint32_t>(escape.substr(2), 16).value_or(0);
}

bool is_high_surrogate(std::uint32_t unit) { return unit >= 0xd800 && unit < 0xdc00; }
bool is_low_surrogate(std::uint32_t unit) { return unit >= 0xdc00 && unit < 0xe000; }

void repair_escapes(std::string& json) {
  std::size_t at = 0;
  while ((at = json.find('\\', at)) != json.npos) {
    const std::uint32_t unit = escaped_unit(json, at);
    if (is_high_surrogate(unit) && is_low_surrogate(escaped_unit(json, at + kEscapeBytes))) {
      at += 2 * kEscapeBytes;
      continue;
    }
    const bool is_half = is_high_surrogate(unit) || is_low_surrogate(unit);
    if (is_half) { json.replace(at, kEscapeBytes, "\\ufffd"); }
    at += 2;  // also after an escaped backslash
  }
}

}  // namespace

std::string repair_text(std::string json) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (json.starts_with(kByteOrderMark)) { json.erase(0, kByteOrderMark.size()); }
  if (!is_valid_utf8(json)) { json = to_valid_utf8(json); }
  repair_escapes(json);
  return json;
}

}  // namespace murmur::openai
