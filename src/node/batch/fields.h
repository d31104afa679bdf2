#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/numbers.h"

// The format of StoreMemory: a sequence of fields, each as "LENGTH:TEXT ".
namespace murmur::batch {

inline void add_field(std::string& fields, std::string_view text) {
  fields.append(std::to_string(text.size())).append(":").append(text).append(" ");
}
inline void add_field(std::string& fields, std::uint32_t number) {
  add_field(fields, std::to_string(number));
}

/// Reads fields in sequence. After an error, all further ones are empty or 0.
class FieldReader {
 public:
  explicit FieldReader(std::string_view fields) : rest_(fields) {}

  [[nodiscard]] std::string_view text() {
    const std::size_t colon = rest_.find(':');
    const std::size_t size = number_in(rest_.substr(0, colon));
    is_valid_ = is_valid_ && colon != std::string_view::npos && colon + size + 2 <= rest_.size();
    if (!is_valid_) { return {}; }
    const std::string_view field = rest_.substr(colon + 1, size);
    rest_.remove_prefix(colon + size + 2);
    return field;
  }
  [[nodiscard]] std::uint32_t number() { return number_in(text()); }

  [[nodiscard]] bool is_valid() const { return is_valid_; }
  [[nodiscard]] bool has_more() const { return is_valid_ && !rest_.empty(); }

 private:
  std::uint32_t number_in(std::string_view digits) {
    const auto number = as_number<std::uint32_t>(digits);
    is_valid_ = is_valid_ && number;
    return is_valid_ ? *number : 0;
  }

  std::string_view rest_;
  bool is_valid_ = true;
};

}  // namespace murmur::batch
