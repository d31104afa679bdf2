#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "node/wire/headers.h"
#include "server/http/response.h"

namespace murmur::http {

class BodyStream;

/// The route whose POST brings its body as a Request::stream.
inline constexpr std::string_view kFilesPath = "/v1/files";

/// With a chat's id after it, this is the route that erases the chat from the prompt caches.
inline constexpr std::string_view kChatPrefix = "/murmur/chats/";

/// One request, as far as this server reads it; absent headers are empty.
struct Request {
  std::string method;
  std::string path;   ///< without scheme, authority and query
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
  std::uint32_t pictures_replaced = 0;  ///< see openai::Detached
  std::string user_agent = {};
  ClientId client = {};  ///< see client_of()
  /// Set instead of `body` for an upload to kFilesPath. Valid until the request is answered.
  std::shared_ptr<BodyStream> stream = nullptr;
  /// Names the owner of the request's work; identify() sets it. A request with a key has that key's
  /// digest. Without keys, the node's owner has an empty name, another account of this machine has
  /// "account-UID", and everybody else has jobs::kGuests.
  std::string owner = {};
  std::string idempotency_key = {};
  /// Hex digits that name what the request makes, and are the same when it is repeated with its
  /// Idempotency-Key. Empty without that header.
  std::string work_id = {};
  std::string chat = {};  ///< Murmur-Chat: the id by which the client may delete its chat
  std::string hold = {};  ///< Murmur-Hold: the id by which the client may fetch its answer again
  bool is_unsent = false;  ///< has Murmur-Unsent: it reads ahead what its user has not sent yet
  std::string forwarded_for = {};
  prompt::Custody custody = {};  ///< see custody_of()
  bool is_anthropic = false;  ///< has Anthropic-Version
  bool is_forwarded = false;  ///< its head shows that a proxy has passed it on
  bool is_guest = false;      ///< it has neither a key nor an `account`
  bool is_here = false;       ///< it comes from this machine, and through no proxy
  /// The platform::AccountId of its sender, if it `is_here` and the system tells.
  std::optional<std::uint32_t> account = {};
};

/// Returns the path of a request target in origin form ("/a?b") or absolute form ("http://host/a"),
/// which a server must accept too (RFC 9112 3.2.2). Returns other forms unchanged.
[[nodiscard]] std::string path_of(std::string_view target);
/// Returns the decoded value of a query's parameter; empty if there is none.
[[nodiscard]] std::string query_value(std::string_view query, std::string_view name);

enum class Endpoint {
  Front,  ///< the bare address: the page for a browser, a few lines for others
  Page,   ///< the page's other files
  Chat,
  Relay,    ///< generating requests for the engine (engine_routes.h)
  Query,    ///< requests to the engine that generate nothing
  Upload,   ///< a file for later chats
  Verdict,  ///< a user says whether an answer was right
  Erase,    ///< a client has deleted a chat
  Models,
  Model,   ///< one of them
  Ollama,  ///< what Ollama's API tells about its models (info.h)
  Health,
  Metrics,
  Peers,
  Events,        ///< a stream of changes in the cluster
  DeviceModels,  ///< the models of this device, and those that it can get
  Operation,     ///< for the node's owner; operation_at() says which one
};

/// The answer to an operation may have to wait for other nodes (admin/operation.h).
enum class Operation {
  Keys,
  RotateKey,
  Admit,   ///< a device that wants to join
  Remove,  ///< a member
  Rename,  ///< a member
  Leave,
  PullModel,
  StopPull,
  UseModel,
  RemoveModel,
  Arrange,
  Lend,          ///< memory, to members
  Context,       ///< of the own model
  Chats,         ///< their states on this device
  Setup,         ///< of a device without a cluster
  OpenToPhones,  ///< or, with GET, only tell the link
  RenewPhoneLink,
  CloseToPhones,
};

/// Returns the operation that has this path, if there is one.
[[nodiscard]] std::optional<Operation> operation_at(std::string_view path);

/// Corrects a path whose base URL has a slash or `/v1` too many or too few. Returns any other path
/// unchanged.
[[nodiscard]] std::string known_path(std::string_view path);

/// Returns the request's endpoint, or an error: a 404 that names the path, a 405 that lists the
/// allowed methods, or a 403 that says why a node lacks this route of llama-server.
[[nodiscard]] Result<Endpoint, Response> route(const Request& request);

}  // namespace murmur::http
