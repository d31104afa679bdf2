#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "server/http/request.h"
#include "server/http/response.h"

namespace murmur::http {

// Web pages of other origins that may use a node (CORS: the Fetch standard, "HTTP CORS protocol"):
// only those whose origins the node's owner names.

/// Parses an origin as browsers write it: "https://host", "http://host:port", in lower case. The
/// error says what is wrong; "*" and "null" are invalid.
[[nodiscard]] Result<std::string> parse_origin(std::string_view text);

class AllowedOrigins {
 public:
  AllowedOrigins() = default;  ///< none
  /// Requires origins as parse_origin() returns them.
  explicit AllowedOrigins(std::vector<std::string> origins) : origins_(std::move(origins)) {}

  [[nodiscard]] bool any() const { return !origins_.empty(); }
  [[nodiscard]] bool hold(std::string_view origin) const;

 private:
  std::vector<std::string> origins_;
};

/// Returns the header lines that let a page read the answer; empty if no origin is allowed.
[[nodiscard]] std::string cross_origin_lines(const Request& request, const AllowedOrigins& allowed);

/// Returns whether a browser asks if a page may send a request (OPTIONS with the method to come).
[[nodiscard]] bool is_preflight(const Request& request);
/// Returns the response that permits it. Requires an allowed origin.
[[nodiscard]] Response preflight_response(const Request& request);

}  // namespace murmur::http
