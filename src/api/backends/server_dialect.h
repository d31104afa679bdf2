#pragma once

#include <string>
#include <string_view>

#include "api/chat/plain_request.h"
#include "base/failure.h"
#include "base/result.h"

namespace murmur::openai {

/// The servers whose fields are known. Each of them ignores a field that it does not have.
enum class ServerKind {
  Llama,
  Ollama,       ///< asked in its own API (ollama_backend.h)
  OlderOllama,  ///< asked in its OpenAI API
  Vllm,
  LmStudio,
  Mii,
  Unknown,  ///< gets the client's fields as they are
};

/// Says which fields of a request a server reads, and under which names.
struct ServerDialect {
  ServerKind kind = ServerKind::Llama;
  /// False if the model is known not to think. Fields about thinking then ask for nothing, but the
  /// server would refuse them.
  bool may_think = true;
};

/// Returns the body of a chat completion or an older completion with the fields that this server
/// reads; the bodies of other APIs stay as they are. Refuses, by its name, a field that would
/// change the answer if the server did not ignore it.
[[nodiscard]] Result<std::string, Failure> in_dialect(std::string body, ApiFormat api_format,
                                                      const ServerDialect& dialect);

/// Returns whether the server writes a single tool call if `parallel_tool_calls` is false.
[[nodiscard]] bool limits_calls(ServerKind kind);

}  // namespace murmur::openai
