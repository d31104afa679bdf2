#include "models/web_head.h"

#include <algorithm>

#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"
#include "models/names.h"

namespace murmur::models {
namespace {

/// Returns the number in a parameter of `item;key=1;other=2` (RFC 9651 3.1.2).
std::optional<std::uint64_t> parameter(std::string_view item, std::string_view key) {
  while (!item.empty()) {
    std::string_view pair = trimmed(take_before(item, ";"));
    if (trimmed(take_before(pair, "=")) == key) { return as_number<std::uint64_t>(pair); }
  }
  return std::nullopt;
}

}  // namespace

bool WebHead::is_redirect() const {
  const bool moves =
      status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
  return moves && !field("location").empty();
}

std::string_view WebHead::field(std::string_view name) const {
  const auto found = std::find_if(fields.rbegin(), fields.rend(), [&](const auto& field) {
    return is_same_name(field.first, name);
  });
  return found == fields.rend() ? std::string_view() : std::string_view(found->second);
}

std::optional<std::uint64_t> WebHead::number(std::string_view name) const {
  return as_number<std::uint64_t>(field(name));
}

std::optional<ContentRange> content_range(const WebHead& head) {
  std::string_view rest = head.field("content-range");
  if (take_before(rest, " ") != "bytes") { return std::nullopt; }
  const auto first = as_number<std::uint64_t>(take_before(rest, "-"));
  const auto last = as_number<std::uint64_t>(take_before(rest, "/"));
  const auto whole_bytes = as_number<std::uint64_t>(rest);
  const bool fits = rest == "*" || (whole_bytes && last && *last < *whole_bytes);
  if (!first || !last || *last < *first || !fits) { return std::nullopt; }
  return ContentRange{*first, whole_bytes};
}

std::optional<std::uint64_t> seconds_until_quota(const WebHead& head) {
  std::optional<std::uint64_t> longest;
  for (std::string_view quotas = head.field("ratelimit"); !quotas.empty();) {
    const std::string_view quota = take_before(quotas, ",");
    const auto seconds = parameter(quota, "t");
    if (parameter(quota, "r") != 0U || !seconds) { continue; }
    // With t=0 a fraction of a second may be left.
    longest = std::max(longest.value_or(1), *seconds);
  }
  return longest;
}

}  // namespace murmur::models
