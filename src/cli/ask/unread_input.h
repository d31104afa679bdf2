#pragma once

#include <string>

namespace murmur::cli {

/// Says whether a descriptor has anything to read.
enum class PendingInput {
  None,      ///< a terminal, a device such as /dev/null, or an input that has ended
  Text,      ///< bytes are waiting
  OpenPipe,  ///< no bytes yet, but a program may still write some
  OpenSocket
};

/// Neither reads nor waits, so that a loop such as `while read` keeps its input.
[[nodiscard]] PendingInput pending_input(int descriptor);

/// Says once on standard error that a command does not read the text on its standard input.
///
/// An open pipe is reported at once, because its writer may be slower than the answer. Programs
/// often start a command with a socket that they never write to. So a socket is reported only if
/// text has arrived, at the beginning or when this object ends.
class UnreadInputNotice {
 public:
  /// `cure` says how the model can get the text.
  UnreadInputNotice(std::string command, std::string cure);
  ~UnreadInputNotice();
  UnreadInputNotice(const UnreadInputNotice&) = delete;
  UnreadInputNotice& operator=(const UnreadInputNotice&) = delete;

 private:
  void say() const;

  std::string command_;
  std::string cure_;
  PendingInput at_start_;
};

/// The cure for commands that read standard input if the prompt has a "-".
inline constexpr const char* kAddDash = "add \"-\" after the prompt to append it";

}  // namespace murmur::cli
