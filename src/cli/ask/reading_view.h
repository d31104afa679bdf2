#pragma once

#include <string_view>

#include "cli/ask/answer.h"
#include "cli/ask/reading_board.h"
#include "cli/terminal/live_block.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// Shows the reading of documents on a terminal, and leaves everything else to another view.
class ReadingView final : public AnswerView {
 public:
  /// `inner` and `errors` must outlive this object. `has_documents` removes control characters
  /// from the answer, which may repeat those of a document.
  ReadingView(AnswerView& inner, Output& errors, bool has_documents)
      : inner_(inner),
        errors_(errors),
        has_documents_(has_documents) {}

  void on_reading(const moa::ReadingProgress& progress, Duration elapsed) override;
  void on_proposal(const ProposalPiece& piece, Duration elapsed) override;
  void on_progress(const ProposalProgress& progress, Duration elapsed) override;
  void on_text(std::string_view text, Duration elapsed) override;
  void on_tick(Duration elapsed) override;
  void on_end() override;

 private:
  enum class Phase { Waiting, Reading, Answering };

  AnswerView& inner_;
  Output& errors_;
  bool has_documents_;
  Phase phase_ = Phase::Waiting;
  ReadingBoard board_;
  LiveBlock block_;
};

}  // namespace murmur::cli
