#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace murmur::openai {

/// Writes compact JSON piece by piece, for code that runs once per token. The caller must keep the
/// structure valid. Texts may be arbitrary: invalid UTF-8 becomes U+FFFD, so the output is always
/// valid JSON. Infinite numbers and NaN become null.
class JsonWriter {
 public:
  JsonWriter& begin_object() { return open('{'); }
  JsonWriter& end_object() { return close('}'); }
  JsonWriter& begin_array() { return open('['); }
  JsonWriter& end_array() { return close(']'); }

  JsonWriter& key(std::string_view name);
  JsonWriter& value(std::string_view text);
  JsonWriter& value(const char* text) { return value(std::string_view(text)); }
  JsonWriter& value(std::same_as<bool> auto truth) { return raw(truth ? "true" : "false"); }
  JsonWriter& value(double number);
  JsonWriter& value(std::int64_t number);
  JsonWriter& value(std::uint64_t number);
  /// Also for std::size_t, which is a type of its own on macOS.
  template <std::unsigned_integral Number>
    requires(sizeof(Number) >= sizeof(std::uint32_t))
  JsonWriter& value(Number number) {
    return value(std::uint64_t{number});
  }
  JsonWriter& null() { return raw("null"); }
  /// Adds null for an empty text.
  JsonWriter& value_or_null(std::string_view text) { return text.empty() ? null() : value(text); }
  /// Adds `json`, which must be one complete value.
  JsonWriter& raw(std::string_view json);

  /// Adds `json`, which must be a sequence of an object's members, or empty.
  JsonWriter& raw_members(std::string_view json) { return json.empty() ? *this : raw(json); }

  template <class Value>
  JsonWriter& member(std::string_view name, const Value& of) {
    key(name);
    return value(of);
  }

  [[nodiscard]] std::string take() { return std::move(out_); }

 private:
  JsonWriter& open(char bracket);
  JsonWriter& close(char bracket);
  void separate();

  std::string out_;
  bool needs_comma_ = false;
};

/// Sets and removes members of a JSON object without parsing the rest of it.
class MemberEdit {
 public:
  /// `value` must be JSON.
  MemberEdit& set(std::string_view name, std::string_view value);
  MemberEdit& remove(std::string_view name);
  [[nodiscard]] bool empty() const { return names_.empty(); }

  /// Returns the object with the new members first. Copies all other members byte by byte. Requires
  /// that `object` is a valid JSON object.
  [[nodiscard]] std::string apply(std::string_view object) const;

 private:
  std::string json_ = "{";  // an object that is still open
  std::vector<std::string_view> names_;
};

/// Returns `json` with each broken character replaced by U+FFFD, because one would make the whole
/// text invalid: bytes that are not UTF-8, and escapes for half of a surrogate pair. Clients that
/// cut texts by bytes or UTF-16 units send them. Drops a byte order mark at the start.
[[nodiscard]] std::string repair_text(std::string json);

}  // namespace murmur::openai
