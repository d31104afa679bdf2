#include "cli/ask/reading_board.h"

#include <algorithm>
#include <chrono>

#include "cli/ask/proposal_board.h"
#include "cli/terminal/live_block.h"
#include "cli/terminal/text_width.h"
#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kReadersShownMax = 256;

/// Returns "part 3" or "parts 3-5, 9". Requires at least one.
std::string part_ranges(const std::set<std::uint32_t>& parts) {
  std::string text;
  for (const std::uint32_t part : parts) {
    if (!parts.contains(part - 1)) {
      text += (text.empty() ? "" : ", ") + std::to_string(part);
    } else if (!parts.contains(part + 1)) {
      text += "-" + std::to_string(part);
    }
  }
  return (parts.size() == 1 ? "part " : "parts ") + text;
}

}  // namespace

void ReadingBoard::note(const moa::ReadingProgress& progress, Duration elapsed) {
  using enum moa::ReadingProgress::State;
  last_ = progress;
  last_at_ = elapsed;
  if (progress.state == Reading) { writer_.clear(); }
  if (readers_.size() >= kReadersShownMax && !readers_.contains(progress.node)) { return; }
  Reader& reader = readers_[progress.node];
  for (const std::uint32_t part : progress.at) {
    if (progress.state == Reading) {
      reader.at.insert(part);
    } else {
      reader.at.erase(part);
    }
  }
  if (progress.state == Read) { reader.read += progress.at.size(); }
}

void ReadingBoard::note_writer(const ProposalProgress& progress) {
  const std::string delay = delay_text(progress);
  writer_.clear();
  if (progress.state != "pending") { return; }
  writer_ = one_line(progress.node + " " + (delay.empty() ? "writes" : delay));
}

std::string ReadingBoard::headline(Duration elapsed) const {
  std::string line = spinner_frame(to_seconds(elapsed)) + " read " +
                     std::to_string(last_.parts_read) + " of " +
                     std::to_string(last_.parts_planned) + " parts";
  if (last_.parts_planned < last_.parts) {
    line += " (" + std::to_string(last_.parts) + " in all)";
  }
  const Duration left = last_.left.value_or(Duration{0}) - (elapsed - last_at_);
  if (left < std::chrono::seconds(1)) { return line + ", " + seconds_text(elapsed); }
  const auto seconds = std::chrono::round<std::chrono::seconds>(left);
  const bool is_short = seconds < std::chrono::minutes(1);
  return line + ", about " +
         (is_short ? std::to_string(seconds.count()) + " s" : seconds_text(seconds)) + " left";
}

std::vector<std::string> ReadingBoard::lines(std::size_t columns, std::size_t rows,
                                             Duration elapsed) const {
  std::vector<std::string> lines{headline(elapsed)};
  for (const auto& [node, reader] : readers_) {
    const std::string work = reader.at.empty() ? " has read " + std::to_string(reader.read)
                                               : " reads " + part_ranges(reader.at);
    lines.push_back("  " + one_line(node) + work);
  }
  if (!writer_.empty()) { lines.push_back("  " + writer_); }
  lines.resize(std::min(lines.size(), std::max<std::size_t>(rows, 2) - 1));
  for (std::string& line : lines) { line = cut_end(line, std::max<std::size_t>(columns, 2) - 1); }
  return lines;
}

}  // namespace murmur::cli
