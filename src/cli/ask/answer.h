#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "cli/ask/answer_event.h"
#include "cli/ask/question.h"

namespace murmur::cli {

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

/// Shows an answer as it arrives. `elapsed` counts from the question.
class AnswerView {
 public:
  virtual ~AnswerView() = default;
  virtual void on_proposal(const ProposalPiece& piece, Duration elapsed) = 0;
  virtual void on_progress(const ProposalProgress& /*progress*/, Duration /*elapsed*/) {}
  virtual void on_reading(const moa::ReadingProgress& /*progress*/, Duration /*elapsed*/) {}
  /// Erases what it shows while it waits, because another view draws there now.
  virtual void make_room() {}
  virtual void on_text(std::string_view text, Duration elapsed) = 0;
  /// Called several times a second, so that the screen never looks frozen.
  virtual void on_tick(Duration elapsed) = 0;
  /// Ends the view, and leaves the terminal at the start of a line.
  virtual void on_end() = 0;
};

}  // namespace murmur::cli
