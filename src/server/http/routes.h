#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "server/http/request.h"
#include "server/http/response.h"

namespace murmur::http {

enum class Endpoint {
  Front,  ///< the bare address: the page for a browser, a few lines for others
  Page,   ///< the page's other files
  Chat,
  Relay,    ///< generating requests for the engine (engine_routes.h)
  Query,    ///< requests to the engine that generate nothing
  Upload,   ///< a file for later chats
  Verdict,  ///< a user says whether an answer was right
  Models,
  Model,   ///< one of them
  Ollama,  ///< what Ollama's API tells about its models (ollama_info.h)
  Health,
  Metrics,
  Peers,
  Events,  ///< a stream of changes in the cluster
  Keys,
  RotateKey,
  Admit,   ///< a device that wants to join
  Remove,  ///< a member
  Rename,  ///< a member
  Leave,
  DeviceModels,  ///< the models of this device, and those that it can get
  PullModel,
  StopPull,
  UseModel,
  Lend,  ///< memory, to members
  OpenToPhones,  ///< or, with GET, only tell the link
  RenewPhoneLink,
  CloseToPhones,
};

/// Corrects a path whose base URL has a slash or `/v1` too many or too few. Returns any other path
/// unchanged.
[[nodiscard]] std::string known_path(std::string_view path);

/// Returns the request's endpoint, or an error: a 404 that names the path, a 405 that lists the
/// allowed methods, or a 403 that says why a node lacks this route of llama-server.
[[nodiscard]] Result<Endpoint, Response> route(const Request& request);

}  // namespace murmur::http
