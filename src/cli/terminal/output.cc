#include "cli/terminal/output.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstddef>
#include <iostream>
#include <string_view>
#include <system_error>

#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "platform/process.h"
#include "platform/terminal.h"

namespace murmur::cli {

std::string Output::with_names(std::string_view text) const {
  const auto is_in_name = [](char c) {
    return c == '-' || c == '_' || c == '.' || std::isalnum(static_cast<unsigned char>(c)) != 0;
  };
  std::string named;
  while (!text.empty()) {
    const bool is_quotation = (named.empty() || named.back() == '\n') && text.starts_with("    ");
    std::string_view word(text.begin(), std::ranges::find_if_not(text, is_in_name));
    word = word.substr(0, word.find_last_not_of('.') + 1);
    if (is_quotation) { word = text.substr(0, text.find('\n')); }
    if (word.empty()) { word = text.substr(0, 1); }
    const auto name = names_.find(std::string(word));
    named += name == names_.end() ? word : name->second;
    text.remove_prefix(word.size());
  }
  return named;
}

void Output::write(std::string_view text) {
  const std::string named = names_.empty() ? "" : with_names(text);
  if (!names_.empty()) { text = named; }
  if (!closed() && !platform::write_all(descriptor_, text)) { error_ = errno; }
}

int Output::exit_code_of_closed() const {
  if (error_ == EPIPE) { return killed_by(platform::kPipeSignal); }
  std::cerr << "murmur: the output cannot be written: " << std::generic_category().message(error_)
            << "\n";
  return kFailed;
}

bool Output::is_terminal() const {
  const bool is_dumb = platform::variable("TERM") == "dumb";
  return !is_dumb && platform::is_terminal(descriptor_);
}

std::size_t Output::table_columns() const {
  constexpr std::size_t kUnlimited = 10'000;
  return is_terminal() ? size().columns : kUnlimited;
}

Output::Size Output::size() const { return platform::terminal_size(descriptor_); }

namespace {

// ECMA-48 control sequences.
constexpr std::string_view kEraseToLineEnd = "\x1b[K";
constexpr std::string_view kEraseBelow = "\x1b[J";
std::string cursor_up(std::size_t lines) {
  return lines == 0 ? "" : "\x1b[" + std::to_string(lines) + "A";
}

}  // namespace

std::string LiveBlock::draw(const std::vector<std::string>& lines) {
  // Overwrite the old text line by line: erasing all of it first would flicker.
  std::string text = cursor_up(height_);
  for (const std::string& line : lines) { text.append(line).append(kEraseToLineEnd).append("\n"); }
  if (lines.size() < height_) { text.append(kEraseBelow); }
  height_ = lines.size();
  return text;
}

std::string LiveBlock::erase() {
  if (height_ == 0) { return {}; }
  const std::string text = cursor_up(height_).append(kEraseBelow);
  height_ = 0;
  return text;
}

std::string spinner_frame(double seconds) {
  constexpr std::array<std::string_view, 8> kFrames{"⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠇"};
  constexpr double kFramesPerSecond = 10;
  const auto frame = static_cast<std::size_t>(seconds * kFramesPerSecond) % kFrames.size();
  return std::string(kFrames[frame]);
}

namespace {

constexpr std::chrono::milliseconds kFirstDrawing{500};
constexpr std::chrono::milliseconds kBetweenDrawings{50};
constexpr std::chrono::seconds kBetweenLines{15};  // where they stay

}  // namespace

ProgressLine::ProgressLine(Output& output) : output_(output), next_(Clock::now()) {
  if (output_.is_terminal()) {
    next_ += kFirstDrawing;
  } else {
    next_ += kBetweenLines;
  }
}

void ProgressLine::show(const std::string& line) {
  const Clock::time_point now = Clock::now();
  if (now < next_) { return; }
  if (output_.is_terminal()) {
    const std::size_t columns = std::max(output_.size().columns, 2U) - 1;
    output_.write(block_.draw({cut_end(one_line(line), columns)}));
    next_ = now + kBetweenDrawings;
  } else {
    output_.write(one_line(line) + "\n");
    next_ = now + kBetweenLines;
  }
}

void ProgressLine::say(const std::string& line) {
  end();
  output_.write(one_line(line) + "\n");
}

std::string bar(std::uint64_t done, std::uint64_t whole) {
  constexpr std::size_t kCells = 24;
  const std::size_t filled =
      whole == 0 ? kCells : std::min<std::size_t>(kCells, kCells * done / whole);
  return "[" + std::string(filled, '#') + std::string(kCells - filled, '-') + "]";
}

}  // namespace murmur::cli
