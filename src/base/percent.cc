#include "base/percent.h"

#include "base/numbers.h"

namespace murmur {

std::string percent_decoded(std::string_view text) {
  std::string value;
  while (!text.empty()) {
    const bool may_escape = text.size() >= 3 && text.front() == '%';
    const auto byte = may_escape ? as_number<unsigned char>(text.substr(1, 2), 16) : std::nullopt;
    value += byte ? static_cast<char>(*byte) : text.front();
    text.remove_prefix(byte ? 3 : 1);
  }
  return value;
}

}  // namespace murmur
