#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "platform/file.h"

// The standard streams, and the terminal behind them.

namespace murmur::platform {

[[nodiscard]] bool is_terminal(int descriptor);
/// Returns whether input and output are a terminal from which this process may read.
[[nodiscard]] bool is_in_foreground();

struct TerminalSize {
  unsigned columns = 80;
  unsigned rows = 24;
};
/// Returns the default size if it is unknown.
[[nodiscard]] TerminalSize terminal_size(int descriptor);

/// Returns whether the descriptor is a pipe that nobody reads any more.
[[nodiscard]] bool is_reader_gone(int descriptor);

/// Says whether a descriptor has anything to read.
enum class PendingInput : std::uint8_t {
  None,      ///< a terminal, a device such as /dev/null, or an input that has ended
  Text,      ///< bytes are waiting
  OpenPipe,  ///< no bytes yet, but a program may still write some
  OpenSocket
};
/// Neither reads nor waits, so that a loop such as `while read` keeps its input.
[[nodiscard]] PendingInput pending_input(int descriptor);

/// Waits for standard input. Asio would make it non-blocking, which disturbs the shell.
class InputWatch {
 public:
  explicit InputWatch(boost::asio::io_context& context);
  ~InputWatch();
  InputWatch(const InputWatch&) = delete;
  InputWatch& operator=(const InputWatch&) = delete;

  /// Has the context call `then` once, when a read would not wait or after cancel().
  void wait(std::function<void()> then);
  void cancel();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// Hides typed text for as long as the result lives. The text can be read afterwards.
[[nodiscard]] std::shared_ptr<void> hide_typing();

/// Replaces a line feed in pasted text, because a typed one ends the line. It is NEL, which no
/// keyboard sends.
inline constexpr char32_t kPastedLineFeed = U'\u0085';

/// Lets a user edit a line: with libedit, or on Windows with the console's own editor.
class LineEditor {
 public:
  /// Waits for the next typed character; nothing: the input has ended or was interrupted.
  using NextKey = std::function<std::optional<char32_t>()>;

  /// Returns null if the terminal does not support it.
  [[nodiscard]] static std::unique_ptr<LineEditor> open(boost::asio::io_context& context,
                                                        std::size_t history_max, NextKey next_key);
  LineEditor() = default;
  virtual ~LineEditor() = default;
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;

  struct Line {
    std::string text;       ///< without its line end
    bool is_whole = false;  ///< if not, the input has ended or was interrupted
  };
  [[nodiscard]] virtual Line edit(const std::string& prompt) = 0;
  /// Adds an entry for the arrow keys.
  virtual void remember(const std::string& entry) = 0;
};

}  // namespace murmur::platform
