#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/backends/chunk_mender.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "api/ollama/ollama_backend.h"
#include "base/failure.h"
#include "base/result.h"

namespace murmur::openai {

/// The servers whose fields are known. Each of them ignores a field that it does not have.
enum class ServerKind {
  Llama,
  Ollama,  ///< asked in its own API (ollama_backend.h)
  Vllm,
  LmStudio,
  Mii,
  Unknown,  ///< gets the client's fields as they are
};

/// Says how a request can control the thinking of a server's model.
struct ThinkingControl {
  bool switches = false;         ///< switch it on and off
  bool bounds = false;           ///< end the thoughts after a number of tokens
  bool is_off_at_first = false;  ///< the template leaves it off unless it is switched on
  bool is_always_on = false;
};

/// Says which fields of a request a server reads, and under which names.
struct ServerDialect {
  ServerKind kind = ServerKind::Llama;
  /// False if the model is known not to think. Fields about thinking then ask for nothing, but the
  /// server would refuse them.
  bool may_think = true;
  /// Set for a vLLM without a parser for thoughts. It sends them as text, and refuses a budget.
  std::optional<ThinkingControl> loose_thoughts = {};
  bool opens_thoughts = false;  ///< the template writes their opening tag into the prompt
};

/// Returns the body of a chat completion or an older completion with the fields that this server
/// reads; the bodies of other APIs stay as they are. Refuses, by its name, a field that would
/// change the answer if the server did not ignore it.
[[nodiscard]] Result<std::string, Failure> in_dialect(std::string body, ApiFormat api_format,
                                                      const ServerDialect& dialect);

/// Returns what llama-server can do with a model that has this chat template.
[[nodiscard]] ThinkingControl thinking_control_of(std::string_view chat_template);

/// Returns whether the body of a chat completion switches thinking on, in any client's words.
[[nodiscard]] bool asks_for_thoughts(const Field& body);

/// Returns a chat completion with the nearer of the two levels of effort that all templates know.
[[nodiscard]] std::string with_usual_effort(const std::string& body);

/// How a model writes where a request leaves it open. The texts have static storage.
struct ModelHabits {
  bool thinks_unasked = true;
  /// A JSON object of sampling fields. "{}": the server knows them. Empty: nobody does.
  std::string_view sampling = {};
  std::string_view thinking_sampling = {};  ///< empty: the same
  bool is_in_file = false;     ///< the file has a sampling, which suits a model with only one mode
  bool decides_calls = false;  ///< measured: it gains by a plan's decision before its calls
};

/// Returns whether the model will think before it answers this chat completion, if there is room.
[[nodiscard]] bool would_think(std::string_view body, ThinkingControl control, bool thinks_unasked);

/// Returns the body of a chat completion with thinking switched off unless it `thinks`, and with a
/// budget for thoughts that follows its effort and leaves room for the answer. `free_tokens` are
/// left in the context after the prompt.
[[nodiscard]] std::string with_thinking_settled(std::string body, ThinkingControl control,
                                                bool thinks, std::size_t free_tokens);

/// Returns the body with the model's own sampling, if it has no temperature or only one that
/// `is_default`. A default of 0 stays unless the model `thinks`: greedy thoughts go in circles.
[[nodiscard]] std::string with_own_sampling(std::string body, const ModelHabits& habits,
                                            bool is_default, bool thinks);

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
  std::optional<OllamaChunks> ollama_;
  std::optional<ChunkMender> mender_;
};

}  // namespace murmur::openai
