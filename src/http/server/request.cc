#include "http/server/request.h"

#include <charconv>

namespace murmur::http {

std::string path_of(std::string_view target) {
  if (const auto scheme = target.find("://"); scheme != target.npos && target.front() != '/') {
    const auto slash = target.find('/', scheme + 3);
    target = slash == target.npos ? "/" : target.substr(slash);
  }
  return std::string(target.substr(0, target.find_first_of("?#")));
}

// Boost.URL refuses a query with raw UTF-8 or a stray "%", which curl sends as it was typed.
std::string query_value(std::string_view query, std::string_view name) {
  const std::string key = '&' + std::string(name) + '=';
  const std::size_t at = ('&' + std::string(query)).find(key);
  if (at == std::string::npos) { return {}; }
  std::string_view text = query.substr(at + key.size() - 1);
  text = text.substr(0, text.find('&'));
  std::string value;
  while (!text.empty()) {
    unsigned char byte = 0;
    const bool is_escape =
        text.size() >= 3 && text.front() == '%' &&
        std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr == text.data() + 3;
    value += is_escape ? static_cast<char>(byte) : (text.front() == '+' ? ' ' : text.front());
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return value;
}

}  // namespace murmur::http
