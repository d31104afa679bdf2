#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/file.h"
#include "platform/terminal.h"

namespace murmur::cli {

/// A file descriptor for text, without a buffer. When its reader is gone, drops later writes and
/// closed() returns true, so that the command can end quietly. Requires that SIGPIPE is ignored.
class Output {
 public:
  explicit Output(int descriptor) : descriptor_(descriptor) {}

  void write(std::string_view text);
  [[nodiscard]] bool closed() const { return error_ != 0; }
  /// Returns the exit code of a command whose output is closed. If the reader is gone, that is the
  /// code of SIGPIPE; otherwise (for example a full disk) it is kFailed, and the reason is printed
  /// to standard error.
  [[nodiscard]] int exit_code_of_closed() const;
  /// Returns whether it is a terminal that understands control sequences. TERM=dumb means that it
  /// shows them as text, as Emacs' shell does.
  [[nodiscard]] bool is_terminal() const;

  using Size = platform::TerminalSize;
  /// Returns the terminal's current size, or a default one if it is unknown or there is no
  /// terminal.
  [[nodiscard]] Size size() const;
  /// Returns the maximum width of a table: the terminal's, or no limit for other outputs.
  [[nodiscard]] std::size_t table_columns() const;

  /// Has write() show devices by their names for people, which `names` has by their ids. It leaves
  /// quotations alone, which are indented by four spaces.
  void rename_devices(std::map<std::string, std::string> names) { names_ = std::move(names); }

 private:
  [[nodiscard]] std::string with_names(std::string_view text) const;

  std::map<std::string, std::string> names_;
  int descriptor_;
  int error_ = 0;  // from the write that failed
};

/// A block of lines at the bottom of a terminal that is redrawn in place. Returns the texts to
/// write, and writes nothing itself. The cursor stays at the start of the line below the block.
class LiveBlock {
 public:
  /// Replaces the block. Requires that no line is wider than the terminal or has a line break.
  [[nodiscard]] std::string draw(const std::vector<std::string>& lines);
  /// Removes the block.
  [[nodiscard]] std::string erase();
  /// Keeps the block as ordinary text; the next one is drawn below it.
  void keep() { height_ = 0; }

 private:
  std::size_t height_ = 0;
};

/// Returns one frame of a spinner. It depends on the time, so that the speed is constant.
[[nodiscard]] std::string spinner_frame(double seconds);

/// One line that says how far long work has come. A terminal shows it in place, but not for work
/// that ends at once; any other output gets a new line from time to time.
class ProgressLine {
 public:
  /// `output` must outlive this object.
  explicit ProgressLine(Output& output);
  ~ProgressLine() { end(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  /// Shows the line, if it is time for it. Call this several times a second.
  void show(const std::string& line);
  /// Prints a line that stays.
  void say(const std::string& line);
  /// Removes the line from the terminal, until the next show().
  void end() { output_.write(block_.erase()); }

 private:
  using Clock = std::chrono::steady_clock;

  Output& output_;
  LiveBlock block_;
  Clock::time_point next_;
};

/// Returns "[######------------------]".
[[nodiscard]] std::string bar(std::uint64_t done, std::uint64_t whole);

}  // namespace murmur::cli
