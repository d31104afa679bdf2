#include "cli/ask/reading_view.h"

#include "cli/terminal/text_width.h"

namespace murmur::cli {

void ReadingView::on_reading(const moa::ReadingProgress& progress, Duration elapsed) {
  if (phase_ == Phase::Answering || !errors_.is_terminal()) { return; }
  const bool is_first = phase_ == Phase::Waiting;
  if (is_first) { inner_.make_room(); }
  phase_ = Phase::Reading;
  board_.note(progress, elapsed);
  if (is_first) { on_tick(elapsed); }
}

void ReadingView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (phase_ != Phase::Reading) { inner_.on_proposal(piece, elapsed); }
}

void ReadingView::on_progress(const ProposalProgress& progress, Duration elapsed) {
  if (phase_ != Phase::Reading) {
    inner_.on_progress(progress, elapsed);
  } else if (progress.layer == 0) {
    board_.note_writer(progress);
  }
}

void ReadingView::on_text(std::string_view text, Duration elapsed) {
  errors_.write(block_.erase());
  phase_ = Phase::Answering;
  inner_.on_text(has_documents_ ? without_controls(text) : text, elapsed);
}

void ReadingView::on_tick(Duration elapsed) {
  if (phase_ != Phase::Reading) { return inner_.on_tick(elapsed); }
  const Output::Size size = errors_.size();
  errors_.write(block_.draw(board_.lines(size.columns, size.rows, elapsed)));
}

void ReadingView::on_end() {
  errors_.write(block_.erase());
  inner_.on_end();
}

}  // namespace murmur::cli
