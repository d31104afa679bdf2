#include "platform/process.h"

#include <fcntl.h>
#include <mach-o/dyld.h>
#include <pthread.h>
#include <sys/event.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "platform/file.h"
#include "platform/posix/kernel.h"

namespace murmur::platform {
namespace {

/// Makes a kqueue report the end of a process. Fails with ESRCH if that has already ended.
bool watch_exit(int queue, pid_t process) {
  struct kevent change {};
  EV_SET(&change, process, EVFILT_PROC, EV_ADD, NOTE_EXIT, 0, nullptr);
  return ::kevent(queue, &change, 1, nullptr, 0, nullptr) == 0;
}

}  // namespace

// macOS has no signal for the death of a parent, so a second process in the child's group waits.
void die_with(pid_t parent) {
  const pid_t child = ::getpid();
  if (::fork() != 0) { return; }
  (void)std::signal(SIGTERM, SIG_IGN);
  for (int fd = ::getdtablesize() - 1; fd >= 0; --fd) { ::close(fd); }
  const int queue = ::kqueue();
  if (queue < 0) { ::_exit(1); }
  if (watch_exit(queue, parent) && watch_exit(queue, child)) {
    struct kevent ended {};
    while (::kevent(queue, nullptr, 0, &ended, 1, nullptr) < 0 && errno == EINTR) {}
  }
  ::kill(0, SIGKILL);
  ::_exit(1);
}

void close_others_on_exec() {
  for (int fd = ::getdtablesize() - 1; fd > 2; --fd) { ::fcntl(fd, F_SETFD, FD_CLOEXEC); }
}

void set_niceness_of_session(const std::string& /*niceness*/, bool /*may_wait*/) {}

bool ends_within(int process, Duration time) {
  const File queue(::kqueue());
  if (!watch_exit(queue.descriptor(), process)) { return errno == ESRCH; }
  constexpr Duration kSecond = std::chrono::seconds(1);
  const timespec wait{time / kSecond, (time % kSecond).count()};
  struct kevent ended {};
  return ::kevent(queue.descriptor(), nullptr, 0, &ended, 1, &wait) == 1;
}

// The kernel does not enforce a limit on memory.
void limit_this_process(std::uint64_t /*more_bytes*/, Duration core_time) {
  const auto seconds = static_cast<rlim_t>(core_time / std::chrono::seconds(1));
  const rlimit none{0, 0};
  const rlimit time{seconds, seconds};
  (void)::setrlimit(RLIMIT_CORE, &none);
  (void)::setrlimit(RLIMIT_CPU, &time);
}

void return_freed_memory() {}  // the system does so by itself

void name_this_thread(const char* name) { (void)::pthread_setname_np(name); }

std::filesystem::path own_program() {
  std::array<char, 4096> path{};
  auto size = static_cast<std::uint32_t>(path.size());
  std::error_code ignored;  // the empty path then fails where it is used
  if (::_NSGetExecutablePath(path.data(), &size) != 0) { return {}; }
  return std::filesystem::canonical(path.data(), ignored);
}

std::string program_to_restart() { return own_program(); }

}  // namespace murmur::platform
