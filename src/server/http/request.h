#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "node/wire/headers.h"

namespace murmur::http {

class BodyStream;

/// The route whose POST brings its body as a Request::stream.
inline constexpr std::string_view kFilesPath = "/v1/files";

/// One request, as far as this server reads it; absent headers are empty.
struct Request {
  std::string method;
  std::string path;  ///< without scheme, authority and query
  std::string query;  ///< without its question mark
  std::string host;
  std::string origin;
  std::string content_type;
  bool is_from_browser = false;  ///< has Origin, Sec-Fetch-Site or Referer
  bool wants_page = false;       ///< accepts HTML, as only browsers do
  std::string authorization;
  std::string api_key;            ///< X-Api-Key, which Anthropic's clients use
  std::string preflight_method;   ///< Access-Control-Request-Method
  std::string preflight_headers;  ///< Access-Control-Request-Headers
  wire::ProposeHeaders propose;
  bool is_proposal = false;  ///< has Murmur-Run, with any value
  bool keep_alive = true;
  bool http_1_0 = false;  ///< the client does not support chunks
  std::string body;
  std::string user_agent = {};
  ClientId client = {};  ///< see client_of()
  /// Set instead of `body` for an upload to kFilesPath. Valid until the request is answered.
  std::shared_ptr<BodyStream> stream = nullptr;
  /// Stands for the API key that let it in, without revealing it. Empty on a node without keys.
  std::string owner = {};
  std::string idempotency_key = {};
  /// Hex digits that name what the request makes, and are the same when it is repeated with its
  /// Idempotency-Key. Empty without that header.
  std::string work_id = {};
};

/// Returns the path of a request target in origin form ("/a?b") or absolute form ("http://host/a"),
/// which a server must accept too (RFC 9112 3.2.2). Returns other forms unchanged.
[[nodiscard]] std::string path_of(std::string_view target);
/// Returns the decoded value of a query's parameter; empty if there is none.
[[nodiscard]] std::string query_value(std::string_view query, std::string_view name);

}  // namespace murmur::http
