#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cli/chat/line_source.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/output.h"
#include "platform/terminal.h"

namespace murmur::cli {

/// Earlier inputs for the arrow keys, oldest first; drops the oldest when it is full.
class LineHistory {
 public:
  static constexpr std::size_t kEntriesMax = 1000;
  static constexpr std::size_t kBytesMax = 1U << 20U;

  LineHistory() = default;
  /// Reads the text of a file, which may contain any bytes.
  explicit LineHistory(std::string_view text);

  /// Adds an entry, unless it is empty, too large, or the same as the last one. Returns whether it
  /// was added.
  bool add(std::string_view entry);
  [[nodiscard]] const std::deque<std::string>& entries() const { return entries_; }
  /// Returns a line for each entry: \n stands for a line feed, \\ for a backslash.
  [[nodiscard]] std::string text() const;

 private:
  std::deque<std::string> entries_;
  std::size_t bytes_ = 0;
};

using platform::kPastedLineFeed;

/// Decodes the bytes of a terminal in bracketed paste mode (xterm's mode 2004) into characters. Of
/// pasted text, returns only printable characters, tabs and line ends, so that it cannot trigger
/// editing commands.
class TypedText {
 public:
  void add(std::string_view bytes) { bytes_ += bytes; }
  /// Returns the next character; U+FFFD for invalid UTF-8; nothing if more bytes are needed.
  [[nodiscard]] std::optional<char32_t> next();

 private:
  [[nodiscard]] bool skip(std::string_view mark);
  [[nodiscard]] std::optional<char32_t> take_character();

  std::string bytes_;
  bool pasting_ = false;
};

/// Lines that a user edits on a terminal  (platform::LineEditor), with a
/// history. Several pasted lines count as one. The context runs while the user types.
class EditedLines final : public LineSource {
 public:
  /// All arguments must outlive this object. `history_file` is read now and written with each new
  /// entry; empty: no history is stored. Fails if the terminal does not support this.
  [[nodiscard]] static Result<std::unique_ptr<EditedLines>> open(boost::asio::io_context& context,
                                                                 const Interrupt& interrupt,
                                                                 Output& output,
                                                                 std::string history_file);
  EditedLines(const EditedLines&) = delete;
  EditedLines& operator=(const EditedLines&) = delete;

  [[nodiscard]] TypedLine next(bool goes_on) override;
  /// Adds an entry for the arrow keys.
  void remember(std::string_view input);
  /// Returns, only once, what is wrong with the history's file; empty if nothing is.
  [[nodiscard]] std::string take_history_problem();

 private:
  EditedLines(boost::asio::io_context& context, const Interrupt& interrupt, Output& output,
              std::string history_file);
  std::optional<char32_t> next_key();
  void load_history();

  boost::asio::io_context& context_;
  const Interrupt& interrupt_;
  StandardInput input_{context_, interrupt_};
  TypedText typed_;
  std::unique_ptr<platform::LineEditor> editor_;  // null: the terminal does not support it
  Output& output_;
  std::string history_file_;  // empty: there is none, or it is unusable
  std::string history_problem_;
  LineHistory history_;
};

/// Returns the folder for data that commands can do without: $XDG_STATE_HOME/murmur, or
/// ~/.local/state/murmur. Empty if there is neither.
[[nodiscard]] std::string state_folder();

}  // namespace murmur::cli
