#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "api/chat/chat_request.h"
#include "base/result.h"

namespace murmur::openai {

/// Assembles a stream's events into the one JSON answer for a client that wants no stream. A node
/// requests only streams from its engine, because a non-streaming request cannot be cancelled
/// reliably there. The client gets the answer that the engine would have sent without a stream.
class AnswerAssembler {
 public:
  virtual ~AnswerAssembler() = default;
  /// Adds one event's data. Fails if the event is invalid, or if the answer grows beyond
  /// kAnswerBytesMax.
  [[nodiscard]] virtual Result<void> add(std::string_view json) = 0;
  /// Returns the answer. Requires that the stream has ended properly.
  [[nodiscard]] virtual std::string finish() const = 0;
};
inline constexpr std::size_t kAnswerBytesMax = 64U << 20U;

/// Returns the assembler for the answer to `body`. Requires that RequestBody::head() accepted the
/// body.
[[nodiscard]] std::unique_ptr<AnswerAssembler> make_assembler(ApiFormat api_format,
                                                              std::string_view body);

/// Returns whether the model has finished a tool call: its arguments are a JSON object. Some
/// servers send no arguments for a tool without any, which counts only if the call cannot have been
/// cut.
[[nodiscard]] bool is_whole_call(std::string_view arguments, bool may_be_cut);

/// The first event of Anthropic's streams. llama-server leaves it out if the answer's first token
/// is only a part of a character, as in many emoji.
inline constexpr std::string_view kMessageStart =
    R"({"type":"message_start","message":{"id":"msg_local","type":"message","role":"assistant",)"
    R"("model":"local","content":[],"stop_reason":null,"stop_sequence":null,)"
    R"("usage":{"input_tokens":0,"output_tokens":0}}})";

// One for each API format (stream_assembler.cc, ollama.cc).

[[nodiscard]] std::unique_ptr<AnswerAssembler> make_text_assembler();
[[nodiscard]] std::unique_ptr<AnswerAssembler> make_native_assembler(std::string_view body);
[[nodiscard]] std::unique_ptr<AnswerAssembler> make_message_assembler();
[[nodiscard]] std::unique_ptr<AnswerAssembler> make_ollama_embeddings(std::string_view request);

}  // namespace murmur::openai
