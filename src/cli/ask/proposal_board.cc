#include "cli/ask/proposal_board.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "answers/run/strategy.h"
#include "base/text.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

constexpr Duration kUsualSilenceMax = std::chrono::seconds(10);  // before an answer begins
// The seat number comes from another program. A sample that is tried again has a second seat.
constexpr std::size_t kSeatsMax = 2 * std::size_t{moa::kSamplesMax};
constexpr std::size_t kTextBytesMax = 64U << 10U;  // the most that a node accepts of a proposal
constexpr std::size_t kNameColumnsMax = 20;
constexpr std::size_t kTimeColumns = 8;

/// Describes how a proposal failed; empty if it can be used.
std::string_view failure_text(std::string_view state) {
  if (state == "refused") { return "refused"; }
  if (state == "peer_failed") { return "peer failed"; }
  if (state == "engine_failed") { return "its engine failed"; }
  if (state == "late") { return "too late"; }
  return state == "empty" ? "empty answer" : "";
}

bool has_ended(std::string_view state) { return !state.empty() && state != "pending"; }

std::string_view mark(std::string_view state) {
  if (!has_ended(state)) { return "  "; }
  return failure_text(state).empty() ? "✓ " : "✕ ";
}

}  // namespace

std::string delay_text(const ProposalProgress& progress) {
  if (progress.loading) { return "is being loaded on " + printable(progress.node); }
  if (progress.busy) { return "has other questions to answer first"; }
  const auto [processed, total, seconds_left] = progress.prefill.value_or(prompt::Prefill{});
  if (processed >= total) { return {}; }
  return "reads the prompt: " + std::to_string(processed) + " of " + std::to_string(total) +
         " tokens" + (seconds_left >= 5 ? ", " + rough_time_text(seconds_left) + " left" : "");
}

ProposalBoard::ProposalBoard(std::uint32_t layers, std::size_t seats) : layers_(layers) {
  seats_.resize(std::min(seats, kSeatsMax));
}

void ProposalBoard::next_layer(std::uint32_t layer) {
  layer_ = layer;
  seats_.assign(seats_.size(), Seat{});
}

/// Returns null for another layer or an implausible seat.
ProposalBoard::Seat* ProposalBoard::seat_of(std::uint32_t layer, std::uint32_t seat) {
  if (layer != layer_ || seat >= kSeatsMax) { return nullptr; }
  if (seat >= seats_.size()) { seats_.resize(seat + 1); }
  return &seats_[seat];
}

void ProposalBoard::add(const ProposalPiece& piece, Duration elapsed) {
  Seat* const seat = seat_of(piece.layer, piece.seat);
  if (seat == nullptr) { return; }
  if (seat->text.empty()) { seat->changed_after = elapsed; }
  seat->node = one_line(piece.node);
  if (seat->text.size() < kTextBytesMax) { seat->text += piece.text; }
}

void ProposalBoard::note(const ProposalProgress& progress, Duration elapsed) {
  if (progress.layer == 0) {
    reader_ = one_line(progress.node);
    readers_delay_ = delay_text(progress);
    if (!progress.prefill) { read_after_ = elapsed; }
    std::erase_if(seats_, [](const Seat& seat) { return seat.node.empty(); });  // nobody took them
    return;
  }
  Seat* const seat = seat_of(progress.layer, progress.seat);
  if (seat == nullptr) { return; }
  const bool had_ended = has_ended(seat->state);
  seat->node = one_line(progress.node);
  seat->delay = delay_text(progress);
  seat->state = one_line(progress.state);
  if (has_ended(seat->state) && !had_ended) { seat->changed_after = elapsed; }
}

std::string ProposalBoard::layer_text() const {
  const std::string of = layers_ == 0 ? "" : " of " + std::to_string(layers_);
  return "layer " + std::to_string(layer_) + of;
}

std::string ProposalBoard::live_headline(Duration elapsed) const {
  const auto count = [&](auto&& is_counted) {
    return std::to_string(std::count_if(seats_.begin(), seats_.end(), is_counted));
  };
  const std::string front = spinner_frame(to_seconds(elapsed)) + " " + seconds_text(elapsed) + ", ";
  if (!reader_.empty()) {
    const auto is_read = [](const Seat& seat) {
      return !seat.text.empty() && failure_text(seat.state).empty();
    };
    const std::string read = count(is_read);
    if (read != "0") { return front + reader_ + " reads the proposals (" + read + ")"; }
    if (!readers_delay_.empty()) { return front + reader_ + " " + readers_delay_; }
    const bool is_late = elapsed - read_after_ > kUsualSilenceMax;
    return front + reader_ +
           (is_late ? " has no text yet: it is busy, reading or thinking" : " writes the answer");
  }
  return front + layer_text() + ": " +
         count([](const Seat& seat) { return has_ended(seat.state); }) + " of " +
         std::to_string(seats_.size()) + " have ended";
}

std::size_t ProposalBoard::name_columns() const {
  std::size_t columns = 1;
  for (const Seat& seat : seats_) { columns = std::max(columns, display_width(seat.node)); }
  return std::min(columns, kNameColumnsMax);
}

std::string ProposalBoard::line(const Seat& seat, Cut cut, std::size_t columns,
                                Duration elapsed) const {
  const bool waits = seat.text.empty() && !has_ended(seat.state);
  const std::size_t names = name_columns();
  const std::string name = pad_right(cut_end(seat.node.empty() ? "?" : seat.node, names), names);
  const Duration time = waits ? elapsed : seat.changed_after;
  const std::string front = std::string(mark(seat.state)) + name + " " +
                            pad_left(seconds_text(time), kTimeColumns) + "  ";
  const std::size_t used = display_width(front);
  if (used >= columns) { return cut_end(front, columns); }
  if (waits) {
    const std::string why = seat.delay.empty() ? "waiting for its first word" : seat.delay;
    const std::string what =
        cut == Cut::Begin ? spinner_frame(to_seconds(elapsed)) + " " + why : "no text";
    return front + cut_end(what, columns - used);
  }
  std::string text = one_line(seat.text);
  if (!has_ended(seat.state) && cut == Cut::Begin) {
    return front + cut_begin(text, columns - used);
  }
  if (const std::string_view failure = failure_text(seat.state); !failure.empty()) {
    text = std::string(failure) + (text.empty() ? "" : ": " + text);
  }
  return front + cut_end(text, columns - used);
}

std::vector<std::string> ProposalBoard::block(const std::string& headline, Cut cut, Size size,
                                              Duration elapsed) const {
  const std::size_t columns = size.columns > 1 ? size.columns - 1 : 1;
  const std::size_t rows = std::max<std::size_t>(size.rows, 2);
  std::vector<std::string> lines{cut_end(headline, columns)};
  // If not all fit, the oldest texts that have ended make room for those that are written now.
  std::span<const Seat> shown = seats_;
  const std::size_t room = shown.size() < rows ? shown.size() : rows - 2;
  while (cut == Cut::Begin && shown.size() > room && has_ended(shown.front().state)) {
    shown = shown.subspan(1);
  }
  for (const Seat& seat : shown.first(room)) { lines.push_back(line(seat, cut, columns, elapsed)); }
  if (room < seats_.size()) {
    lines.push_back(cut_end("  and " + std::to_string(seats_.size() - room) + " more", columns));
  }
  return lines;
}

std::vector<std::string> ProposalBoard::lines(Size size, Duration elapsed) const {
  return block(live_headline(elapsed), Cut::Begin, size, elapsed);
}

std::vector<std::string> ProposalBoard::final_lines(Size size, Duration elapsed) const {
  if (seats_.empty() && !reader_.empty()) {
    return {cut_end(reader_ + " answers", size.columns > 1 ? size.columns - 1 : 1)};
  }
  const std::string headline =
      layer_text() + ", finished after " + seconds_text(reader_.empty() ? elapsed : read_after_);
  return block(headline, Cut::End, size, elapsed);
}

std::vector<std::string> ProposalBoard::plain_lines() const {
  std::vector<std::string> lines;
  for (const Seat& seat : seats_) {
    if (seat.text.empty() || seat.state == "pending") { continue; }
    lines.push_back("layer " + std::to_string(layer_) + ", " + seat.node + ": " +
                    one_line(seat.text));
  }
  return lines;
}

}  // namespace murmur::cli
