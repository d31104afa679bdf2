#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "answers/reading/report.h"
#include "api/chat/run_report.h"
#include "base/result.h"

namespace murmur::cli {

using moa::ProposalPiece;

/// The state of a proposal or of the aggregation.
struct ProposalProgress {
  std::uint32_t layer = 1;  ///< 0: the aggregation
  std::uint32_t seat = 0;
  std::string node;
  std::string state;  ///< "pending", or how it ended, like the outcome in a GenerationReport
  bool busy = false;  ///< the node had no free slot when it was asked
  std::optional<prompt::Prefill> prefill = {};
};

/// A node's report about the documents behind an answer.
struct Reading {
  moa::ReadingReport report;
  std::string json;  ///< as the node wrote it
};

struct TokenUsage {
  std::uint64_t prompt_tokens = 0;
  std::uint64_t completion_tokens = 0;
};

/// The content of one event in a node's answer stream.
struct AnswerEvent {
  std::string text;       ///< of the answer
  std::string reasoning;  ///< a thinking model's reasoning
  std::optional<ProposalPiece> proposal;
  std::optional<ProposalProgress> progress;
  std::string finish_reason;                ///< empty until the end
  std::optional<openai::RunReport> report;  ///< with the last chunk
  std::optional<Reading> reading;           ///< likewise
  std::optional<moa::ReadingProgress> reading_progress;
  std::optional<TokenUsage> usage;
  std::uint32_t messages_not_read = 0;
  std::string error;  ///< the node's error message; empty: no error
  std::string error_code;
};

/// Parses the JSON of one `data:` line. Fails if it is not a chunk.
[[nodiscard]] Result<AnswerEvent> parse_answer_event(std::string_view json);

/// Returns the message of an error response's body in OpenAI's form; for other bodies a short
/// excerpt.
[[nodiscard]] std::string error_message(std::string_view body);
/// Returns another text in such a body, such as "code"; empty if there is none.
[[nodiscard]] std::string error_member(std::string_view body, std::string_view name);

}  // namespace murmur::cli
