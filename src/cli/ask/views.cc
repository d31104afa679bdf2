#include "cli/ask/views.h"

#include <algorithm>

#include "cli/terminal/text_width.h"
#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

// Faster updates are not visible, and would fill a slow connection to the terminal.
constexpr Duration kRedrawEvery = std::chrono::milliseconds(50);
// After this time, an incomplete word of a slow writer is shown.
constexpr Duration kWordHeldMax = std::chrono::seconds(1);
// A shorter wait needs no explanation.
constexpr Duration kExplainAfter = std::chrono::seconds(2);

std::string waiting_line(Duration elapsed) {
  return spinner_frame(to_seconds(elapsed)) + " " + seconds_text(elapsed);
}

}  // namespace

LiveView::LiveView(Output& output, std::uint32_t layers, std::size_t seats)
    : output_(output),
      board_(layers, seats),
      shows_proposals_(seats > 0) {}

void LiveView::draw(Duration elapsed) {
  drawn_at_ = elapsed;
  if (!shows_proposals_) {
    const bool explains = !delay_.empty() && elapsed >= kExplainAfter;
    const std::string line = waiting_line(elapsed) + (explains ? ", the model " + delay_ : "");
    output_.write(
        block_.draw({cut_end(line, std::max<std::size_t>(output_.size().columns, 2) - 1)}));
    return;
  }
  const Output::Size size = output_.size();
  output_.write(block_.draw(board_.lines({size.columns, size.rows}, elapsed)));
}

void LiveView::close_layer(Duration elapsed) {
  const Output::Size size = output_.size();
  output_.write(block_.draw(board_.final_lines({size.columns, size.rows}, elapsed)));
  block_.keep();
}

/// Starts the layer unless it has already begun.
void LiveView::begin_layer(std::uint32_t layer, Duration elapsed) {
  shows_proposals_ = true;
  if (!board_.is_later(layer)) { return; }
  close_layer(elapsed);
  board_.next_layer(layer);
}

void LiveView::on_progress(const ProposalProgress& progress, Duration elapsed) {
  if (answering_) { return; }
  if (!shows_proposals_ && progress.layer == 0 && (progress.busy || progress.prefill)) {
    delay_ = delay_text(progress);
    return;
  }
  begin_layer(progress.layer, elapsed);
  board_.note(progress, elapsed);
}

void LiveView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (answering_) { return; }
  begin_layer(piece.layer, elapsed);
  board_.add(piece, elapsed);
  if (elapsed - drawn_at_ >= kRedrawEvery) { draw(elapsed); }
}

void LiveView::make_room() {
  output_.write(block_.erase());
  shows_proposals_ = false;
}

void LiveView::on_text(std::string_view text, Duration elapsed) {
  if (!answering_) {
    answering_ = true;
    if (shows_proposals_) {
      close_layer(elapsed);
      output_.write("\n");
    } else {
      output_.write(block_.erase());
    }
  }
  text_at_ = elapsed;
  write_answer(wrap_.add(formulas_.add(without_controls(text)), output_.size().columns));
}

void LiveView::write_answer(const std::string& text) {
  if (text.empty()) { return; }
  output_.write(text);
  at_line_start_ = text.back() == '\n';
}

void LiveView::on_tick(Duration elapsed) {
  if (!answering_) { return draw(elapsed); }
  if (elapsed - text_at_ >= kWordHeldMax) { write_answer(wrap_.finish(output_.size().columns)); }
}

void LiveView::on_end() {
  write_answer(wrap_.add(formulas_.finish(), output_.size().columns));
  write_answer(wrap_.finish(output_.size().columns));
  if (!answering_) { output_.write(block_.erase()); }
  if (!at_line_start_) { output_.write("\n"); }
}

PlainView::PlainView(Output& output, std::uint32_t layers, std::size_t seats)
    : output_(output),
      board_(layers, seats),
      shows_proposals_(seats > 0) {}

void PlainView::write_proposals() {
  for (const std::string& line : board_.plain_lines()) { output_.write(line + "\n"); }
}

void PlainView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (answering_ || !shows_proposals_) { return; }
  if (board_.is_later(piece.layer)) {
    write_proposals();
    board_.next_layer(piece.layer);
  }
  board_.add(piece, elapsed);
}

void PlainView::on_text(std::string_view text, Duration /*elapsed*/) {
  if (!answering_) {
    answering_ = true;
    if (shows_proposals_) {
      write_proposals();
      output_.write("\n");
    }
  }
  if (text.empty()) { return; }
  output_.write(text);
  at_line_start_ = text.back() == '\n';
}

void PlainView::on_end() {
  if (!at_line_start_) { output_.write("\n"); }
}

void QuietView::on_tick(Duration elapsed) {
  if (errors_.is_terminal()) { errors_.write(block_.draw({waiting_line(elapsed)})); }
}

void QuietView::on_end() { errors_.write(block_.erase()); }

}  // namespace murmur::cli
