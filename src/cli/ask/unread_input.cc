#include "cli/ask/unread_input.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "cli/options/exit_code.h"
#include "cli/options/stop.h"

namespace murmur::cli {

PendingInput pending_input(int descriptor) {
  struct stat status {};
  if (::fstat(descriptor, &status) != 0) { return PendingInput::None; }
  if (S_ISREG(status.st_mode)) {
    const bool has_more = ::lseek(descriptor, 0, SEEK_CUR) < status.st_size;
    return has_more ? PendingInput::Text : PendingInput::None;
  }
  if (!S_ISFIFO(status.st_mode) && !S_ISSOCK(status.st_mode)) { return PendingInput::None; }
  // In this order, a writer that writes and ends between the two calls is not missed.
  pollfd readable{descriptor, POLLIN, 0};
  const bool would_wait = ::poll(&readable, 1, 0) == 0;
  int waiting = 0;
  if (::ioctl(descriptor, FIONREAD, &waiting) == 0 && waiting > 0) { return PendingInput::Text; }
  if (!would_wait) { return PendingInput::None; }
  return S_ISFIFO(status.st_mode) ? PendingInput::OpenPipe : PendingInput::OpenSocket;
}

UnreadInputNotice::UnreadInputNotice(std::string command, std::string cure)
    : command_(std::move(command)),
      cure_(std::move(cure)),
      at_start_(pending_input(STDIN_FILENO)) {
  if (at_start_ == PendingInput::Text || at_start_ == PendingInput::OpenPipe) { say(); }
}

UnreadInputNotice::~UnreadInputNotice() {
  if (at_start_ == PendingInput::OpenSocket && pending_input(STDIN_FILENO) == PendingInput::Text) {
    say();
  }
}

void UnreadInputNotice::say() const {
  (void)report(command_,
               "standard input is not read, so the model does not get its text; " + cure_ +
                   ", or add </dev/null to hide this note",
               kDone);
}

}  // namespace murmur::cli
