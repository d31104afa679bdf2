#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "answers/trace/reading_report.h"
#include "api/chat/run_report.h"
#include "base/result.h"
#include "base/time.h"
#include "cli/ask/question.h"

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
  bool loading = false;  ///< the node has to load the model first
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

/// A node's whole answer, with the times that this client measured.
struct Answer {
  std::string text;
  std::string reasoning;
  std::string finish_reason;
  std::optional<TokenUsage> usage;
  std::optional<openai::RunReport> report;
  std::optional<Reading> reading;       ///< if the node has read documents
  std::uint32_t messages_not_read = 0;  ///< the oldest, for want of room in the model's context
  Duration latency{0};                  ///< from sending the question to the complete answer
  Duration ttft{0};                     ///< from sending the question to the answer's first text
};

inline constexpr std::string_view kCutOff =
    "cut off: the answer filled the model's context or repeated itself";
/// Returns whether an answer ended early although its question has no limit.
[[nodiscard]] inline bool is_cut_off(const Answer& answer, const Question& question) {
  return answer.finish_reason == "length" && !question.max_tokens;
}

/// Says why an answer has no text, and what helps.
[[nodiscard]] std::string why_empty(const Answer& answer);

/// Shows an answer as it arrives; this base shows nothing. `elapsed` counts from the question.
class AnswerView {
 public:
  virtual ~AnswerView() = default;
  virtual void on_proposal(const ProposalPiece& /*piece*/, Duration /*elapsed*/) {}
  virtual void on_progress(const ProposalProgress& /*progress*/, Duration /*elapsed*/) {}
  virtual void on_reading(const moa::ReadingProgress& /*progress*/, Duration /*elapsed*/) {}
  /// Called for each piece of a thinking model's thoughts.
  virtual void on_thought(Duration /*elapsed*/) {}
  /// Erases what it shows while it waits, because another view draws there now.
  virtual void make_room() {}
  virtual void on_text(std::string_view /*text*/, Duration /*elapsed*/) {}
  /// Called several times a second, so that the screen never looks frozen.
  virtual void on_tick(Duration /*elapsed*/) {}
  /// Ends the view, and leaves the terminal at the start of a line.
  virtual void on_end() {}
};

/// Assembles an Answer from the events of a stream, and shows them as they arrive.
class AnswerReader {
 public:
  /// `elapsed` returns the time since the question. `view` must outlive this object.
  AnswerReader(AnswerView& view, std::function<Duration()> elapsed);

  /// Takes the data of one event. Returns false if the stream has failed.
  [[nodiscard]] bool take(std::string_view data);
  /// Returns true once any event has arrived.
  [[nodiscard]] bool began() const { return began_; }
  /// Returns the code of the node's error event; empty if there was none.
  [[nodiscard]] const std::string& error_code() const { return error_code_; }
  /// Call it at the end of the stream: returns the answer, or why there is none.
  [[nodiscard]] Result<Answer> finish();

 private:
  void take_text(const AnswerEvent& event, Duration now);

  AnswerView& view_;
  std::string writer_;
  std::function<Duration()> elapsed_;
  Answer answer_;
  std::string error_;
  std::string error_code_;
  bool began_ = false;
  bool done_ = false;
};

}  // namespace murmur::cli
