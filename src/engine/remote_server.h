#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "engine/engine.h"
#include "net/http_client.h"

namespace murmur::engine {

/// The node's requirements for a server that it does not run.
struct RemoteOptions {
  std::string model;                    ///< the server's name for it; empty: its only one
  std::uint32_t slots = 1;              ///< the most jobs at a time
  std::uint32_t context_tokens = 4096;  ///< used if the server does not report it
  bool has_key = false;                 ///< for the text of an error
};

/// The result of discover().
struct RemoteServer {
  EngineInfo info;
  ServerTraits traits;
  std::string health_path;         ///< returns 200 to GET while the server is well
  std::vector<std::string> lacks;  ///< missing features, one line each, for the log
};

/// Identifies the server and its features. The error is one line for users; it is Busy while the
/// server loads.
[[nodiscard]] boost::asio::awaitable<Result<RemoteServer>> discover(net::HttpClient& client,
                                                                    RemoteOptions options);

/// A model in a server's GET /v1/models.
struct ServedModel {
  std::string id;
  std::string owner;                 ///< "owned_by", which identifies some servers
  std::uint32_t context_tokens = 0;  ///< 0: unknown
  std::uint64_t parameters = 0;      ///< 0: unknown
};

/// Parses the answer. The error says what is wrong with it.
[[nodiscard]] Result<std::vector<ServedModel>> parse_served_models(std::string_view json);

/// Returns the model named `wanted`; if that is empty, the only one. Ollama's ":latest" may be
/// omitted. The error lists the available models.
[[nodiscard]] Result<ServedModel> choose_model(const std::vector<ServedModel>& served,
                                               const std::string& wanted);

}  // namespace murmur::engine
