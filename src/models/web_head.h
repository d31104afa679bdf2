#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace murmur::models {

/// The head of a response.
struct WebHead {
  unsigned status = 0;
  std::vector<std::pair<std::string, std::string>> fields;  ///< names and values

  [[nodiscard]] bool is_success() const { return status >= 200 && status < 300; }
  /// Returns whether this is a redirect that says where to.
  [[nodiscard]] bool is_redirect() const;
  /// Returns the last value of a field; empty if it is missing. Case does not matter.
  [[nodiscard]] std::string_view field(std::string_view name) const;
  /// Returns a numeric field; nothing if it is missing or not a number.
  [[nodiscard]] std::optional<std::uint64_t> number(std::string_view name) const;
};

/// Which part of a file a response holds: Content-Range, "bytes 5-9/10" (RFC 9110 14.4).
struct ContentRange {
  std::uint64_t first = 0;
  std::optional<std::uint64_t> whole_bytes;  ///< nothing: unknown ("*")
};
/// Returns nothing if the field is missing, has another unit or is invalid.
[[nodiscard]] std::optional<ContentRange> content_range(const WebHead& head);

/// Returns the seconds until every used-up quota is renewed, from RateLimit, `"api";r=0;t=52`
/// (draft-ietf-httpapi-ratelimit-headers). Returns nothing if no quota is used up.
[[nodiscard]] std::optional<std::uint64_t> seconds_until_quota(const WebHead& head);

}  // namespace murmur::models
