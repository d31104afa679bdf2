#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/trace/trace.h"
#include "api/chat/api_error.h"
#include "base/result.h"

namespace murmur::openai {

/// One `data:` event of a chat completion stream from an engine or a peer: the parts that a node
/// uses.
struct Chunk {
  std::string text;
  std::string reasoning;
  std::optional<prompt::FinishReason> finish;
  std::optional<prompt::Usage> usage;
  /// llama.cpp's `timings.predicted_ms`: the engine's time from the first token to the last.
  std::optional<Duration> decode_time;
  std::string model;
  /// A murmur peer's report in its last chunk.
  std::optional<prompt::GenerationEnd> report;
  /// Set if the stream contains an error instead of a chunk.
  std::optional<ApiError> error;
  /// The engine's `prompt_progress`: it is still reading the prompt.
  std::optional<prompt::Prefill> prefill;
  double prefill_s = 0;         ///< the time that this has taken
  prompt::Truncated truncated;  ///< as a murmur peer reports it
  /// The alternatives to its first token, if it has log-probabilities.
  std::vector<prompt::TokenOdds> odds;
  std::vector<std::string> read_with;       ///< the bundled engine names its partners in one event
  std::vector<prompt::Guessed> guessed_by;  ///< and its guessers in another
};
/// Parses a chunk. The error says what is wrong, without repeating the peer's text.
[[nodiscard]] Result<Chunk> parse_chunk(std::string_view json);

/// The members that all chunks and the whole answer of a completion share.
struct CompletionHead {
  std::string id;              ///< "chatcmpl-..."
  std::string model;           ///< as in the client's request
  std::int64_t created_s = 0;  ///< Unix time
};

// These return chunks of a stream, each the JSON of one `data:` line.

/// The first chunk: the assistant's role.
[[nodiscard]] std::string role_chunk(const CompletionHead& head);
[[nodiscard]] std::string delta_chunk(const CompletionHead& head, const prompt::Delta& delta);
/// Converts an engine's event into a chunk of this completion: takes its choice, sets this index,
/// and drops usage, timings and progress. Returns nothing if the event has no choice.
[[nodiscard]] std::optional<std::string> engine_chunk(const CompletionHead& head,
                                                      std::string_view event, std::uint32_t index);
/// Converts a whole answer ("chat.completion") into a stream's only chunk; returns nothing for
/// other JSON.
[[nodiscard]] std::optional<std::string> chunk_of_completion(std::string_view completion);
/// A chunk without choices, for a trace that cannot go with another chunk.
[[nodiscard]] std::string trace_chunk(const CompletionHead& head, const moa::RunTrace& trace);
/// A chunk with an empty delta, which ordinary clients ignore, and `murmur.proposal` {layer, seat,
/// node, text}.
[[nodiscard]] std::string proposal_chunk(const CompletionHead& head,
                                         const moa::ProposalPiece& piece);
/// The same with `murmur.progress` {layer, seat, node, state}.
[[nodiscard]] std::string progress_chunk(const CompletionHead& head, const moa::Progress& progress);
/// The last chunk with a choice: the finish reason, and the trace if it was requested.
[[nodiscard]] std::string finish_chunk(const CompletionHead& head, prompt::FinishReason finish,
                                       const moa::RunTrace* trace);
/// A proposal's last chunk: finish reason, usage and `murmur.report`.
[[nodiscard]] std::string report_chunk(const CompletionHead& head,
                                       const prompt::GenerationEnd& end);
/// The chunk for stream_options.include_usage, without choices.
[[nodiscard]] std::string usage_chunk(const CompletionHead& head, const prompt::Usage& usage);

/// The whole answer for a client that does not stream.
struct Completion {
  std::string text;
  std::string reasoning;
  prompt::FinishReason finish = prompt::FinishReason::Stop;
  prompt::Usage usage;
};
[[nodiscard]] std::string completion_json(const CompletionHead& head, const Completion& completion,
                                          const moa::RunTrace* trace);

}  // namespace murmur::openai
