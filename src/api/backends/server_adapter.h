#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/backends/server_dialect.h"
#include "api/chat/plain_request.h"
#include "api/ollama/ollama_backend.h"
#include "base/failure.h"
#include "base/result.h"

namespace murmur::openai {

/// Adapts one request to an engine's server, and the server's answer to the request. Until adapt()
/// has been called, it changes nothing.
class ServerAdapter {
 public:
  /// Identifies the answer, for a server that does not.
  struct Stamp {
    std::string id;
    std::int64_t now_s = 0;  ///< Unix time
  };

  /// Returns the request to send. Refuses one with a field that the server would ignore.
  [[nodiscard]] Result<PlainRequest, Failure> adapt(PlainRequest request,
                                                    const ServerDialect& dialect,
                                                    const Stamp& stamp);
  /// Returns the events that one event of the server stands for. Requires them in their order.
  [[nodiscard]] std::vector<std::string> events_of(std::string_view event);
  /// Returns the body of the server's refusal in the form of the request's API.
  [[nodiscard]] std::string refusal_of(std::string body, unsigned status) const;

 private:
  /// Returns the chunk without the pieces of tool calls after the answer's first.
  std::string without_later_calls(std::string chunk);

  std::optional<OllamaChunks> ollama_;
  bool wants_one_call_ = false;
  std::optional<std::string> first_call_;  // its id, as JSON
  bool is_past_first_call_ = false;
};

}  // namespace murmur::openai
