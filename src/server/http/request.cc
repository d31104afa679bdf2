#include "server/http/request.h"

#include <algorithm>

#include "base/percent.h"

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
  const std::string_view rest = query.substr(at + key.size() - 1);
  std::string text(rest.substr(0, rest.find('&')));
  std::ranges::replace(text, '+', ' ');
  return percent_decoded(text);
}

}  // namespace murmur::http
