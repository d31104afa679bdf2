#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "answers/prompt/generation.h"
#include "answers/run/strategy.h"
#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "base/result.h"
#include "node/wire/headers.h"

namespace murmur::openai {

/// The API format of a generating endpoint. Engines get chat completions or embeddings in place of
/// Ollama's formats and OpenAI's responses.
enum class ApiFormat {
  Chat,              ///< OpenAI's chat completions
  Text,              ///< OpenAI's older completions
  Native,            ///< llama.cpp's own: /completion, /infill
  Responses,         ///< OpenAI's responses: named events
  Messages,          ///< Anthropic's messages: named events
  Whole,             ///< embeddings, reranking: one answer, never a stream
  OllamaChat,        ///< Ollama's /api/chat: one JSON object per line
  OllamaPrompt,      ///< Ollama's /api/generate: the same for a single prompt
  OllamaEmbeddings,  ///< Ollama's /api/embed: one answer
};

/// A client's own request for the local model. Its JSON body is sent to the engine unchanged.
struct PlainRequest {
  std::string body;
  ApiFormat api_format = ApiFormat::Chat;
  std::string path = "/v1/chat/completions";
  bool needs_thoughts = false;  ///< as at Ollama, it is refused if the model cannot think
  std::optional<Duration> keep_alive = {};  ///< as at Ollama; negative: for ever
};

/// Wraps the request for the node's core, which sees only its size and how many `generations` it
/// asks for at once.
[[nodiscard]] inline prompt::PlainGeneration wrapped(PlainRequest request,
                                                     std::size_t generations = 1) {
  const std::size_t bytes = request.body.size();
  return {std::make_shared<const PlainRequest>(std::move(request)), bytes, generations};
}
/// Returns the client's own request, or null if the node composed the generation.
[[nodiscard]] inline const PlainRequest* plain_request_of(const prompt::Generation& generation) {
  const auto* const plain = std::get_if<prompt::PlainGeneration>(&generation);
  return plain == nullptr ? nullptr : plain->request.get();
}

/// The options of a run: the `murmur` object of the body.
struct RunOptions {
  std::optional<std::uint32_t> layers;           ///< "layers", 0 to wire::kLayersMax
  std::optional<std::uint32_t> fan_out;          ///< "fan_out", 0 to kFanOutMax
  std::optional<moa::PeerChoice> choice;         ///< "choice": uniform, capacity or distinct
  std::optional<std::uint32_t> samples;          ///< "samples", 1 to moa::kSamplesMax
  std::optional<moa::Aggregator> aggregator;     ///< "aggregator": own or strongest
  std::optional<moa::Wanted> kind;               ///< "kind": number, fact, choice or open
  std::optional<bool> read_ahead;                ///< "read_ahead"
  std::optional<Duration> deadline;              ///< "deadline_ms", 1 to 86,400,000
  bool wait_for_all = false;                     ///< "wait_for_all"
  moa::TraceLevel trace = moa::TraceLevel::Off;  ///< "trace": true, false or "stream"
  bool appends_sources = true;                   ///< "sources": "text" or "apart"
  std::string supervisor;                        ///< "supervisor"
  /// "proposals": texts to refine. Only in a peer's request for a proposal.
  prompt::ProposalsPtr proposals;
};
inline constexpr std::uint32_t kFanOutMax = 64;
inline constexpr std::size_t kStopsMax = 16;

/// The fields of any body that routing and the queue need.
struct RequestHead {
  std::string model;
  bool stream = false;
  bool include_usage = false;   ///< stream_options.include_usage
  std::size_t generations = 1;  ///< how many it requests at once: see count_generations()
};

/// The parts of `POST /v1/chat/completions` that a run or a proposal needs.
struct ChatRequest {
  RequestHead head;
  /// Its conversation has at least one message. Its form has tools, tool_choice,
  /// parallel_tool_calls, response_format, grammar, json_schema, logprobs, top_logprobs and n; it
  /// is null if they require nothing.
  prompt::ChatGeneration chat;
  RunOptions murmur;
  bool wants_thoughts = false;
};

/// Returns the error for a problem in a body, with the path of its field as `param`.
[[nodiscard]] ApiError to_bad_request(const JsonProblem& problem);

/// The body of a request, parsed once for all that the node reads from it. Errors name the field's
/// path, also as `param`.
class RequestBody {
 public:
  explicit RequestBody(std::string_view json);

  /// Checks the rest of the body only for NUL, and for fields that would overload an engine
  /// (request_bounds.h).
  [[nodiscard]] Result<RequestHead, ApiError> head(ApiFormat api_format = ApiFormat::Chat);
  /// Checks types, ranges, roles, and the load on an engine. If a content is a list of parts, joins
  /// their texts; refuses parts that are not text, because only text is sent to peers. Ignores
  /// unknown fields, as OpenAI does, except in `murmur`.
  [[nodiscard]] Result<ChatRequest, ApiError> chat(bool takes_pictures = false);
  /// Checks the messages of a request that goes to the engine unchanged. llama-server would also
  /// answer a conversation without messages. Of Anthropic's messages, only their number is checked.
  [[nodiscard]] Result<void, ApiError> check_messages(ApiFormat api_format = ApiFormat::Chat);
  /// Returns the whole body, for what only one API has.
  [[nodiscard]] Field root() { return json_.root(); }

 private:
  void check_bounds_once();

  JsonReader json_;
  std::size_t bytes_;
  bool bounds_checked_ = false;
};

/// Returns the body of a proposal request to a peer. With an empty `model` it is for a murmur node,
/// which gets the parts ("model":"local", the conversation as messages, the proposals in
/// `murmur.proposals`) and renders them with its own template. Otherwise it is for any
/// OpenAI-compatible server, which gets the `rendered` messages and that model name. Always
/// requests a stream with usage.
[[nodiscard]] std::string proposal_body(const wire::Propose& propose);
[[nodiscard]] std::string proposal_body(const wire::Propose& propose, std::string_view model,
                                        const prompt::Conversation& rendered);

/// Which of the node's own fields an engine's server accepts.
struct EngineFields {
  std::string model;           ///< the server's name for its model; empty: the server needs none
  bool progress = true;        ///< `return_progress`, without which a prefill cannot be cancelled
  bool stream_options = true;  ///< for usage at the end of a stream
  /// `continue_final_message`, for a conversation that ends with an incomplete answer. Without it
  /// vLLM starts a new answer, and llama-server repeats the incomplete one with some templates.
  bool continuation = true;
};

/// Returns the body of a composed generation for an engine's server. Requests a stream, with usage
/// and progress if the server supports them.
[[nodiscard]] std::string engine_body(const prompt::Conversation& messages,
                                      const prompt::Sampling& sampling,
                                      const prompt::AnswerFormPtr& form = nullptr,
                                      const EngineFields& fields = {});
/// Returns the same body without sampling, to count its tokens.
[[nodiscard]] std::string counting_body(const prompt::Conversation& messages,
                                        const prompt::AnswerFormPtr& form,
                                        std::string_view model = {});
/// Adapts a client's own body for the engine. Requests a stream, without which the request could
/// not be cancelled; `return_progress`, without which its prefill could not, if the API format has
/// it; and usage for chats. Sets the server's own model name. On routes without streams only the
/// model changes. Requires that RequestBody::head() accepted the body.
[[nodiscard]] std::string streaming_body(std::string_view body,
                                         ApiFormat api_format = ApiFormat::Chat,
                                         const EngineFields& fields = {});

/// Returns `body` without a stream, for a server that refuses to stream such an answer.
[[nodiscard]] std::string whole_body(std::string_view body);

}  // namespace murmur::openai
