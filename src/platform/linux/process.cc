#include "platform/process.h"

#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <thread>

#include "platform/file.h"
#include "platform/linux/kernel_files.h"
#include "platform/posix/kernel.h"

namespace murmur::platform {
namespace {

constexpr const char* kOwnProgram = "/proc/self/exe";

void lower_limit(int resource, rlim_t most) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0) { return; }
  limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_cur, most);
  (void)::setrlimit(resource, &limit);
}

}  // namespace

void die_with(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) { ::_exit(127); }  // the parent died before that took effect
}

void close_others_on_exec() {
  constexpr unsigned kCloseOnExec = 1U << 2U;  // CLOSE_RANGE_CLOEXEC
  if (::syscall(kCloseRangeCall, 3U, ~0U, kCloseOnExec) == 0) { return; }
  for (int fd = 3; fd < 4096; ++fd) { ::fcntl(fd, F_SETFD, FD_CLOEXEC); }  // before Linux 5.11
}

// Linux first divides the cores among sessions (sched_autogroup), and niceness counts only within
// one. Users other than root may do this ten times a second in total, so it is retried.
void set_niceness_of_session(const std::string& niceness, bool may_wait) {
  const int group = ::open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC);
  if (group < 0) { return; }  // the kernel has no session groups
  constexpr timespec kPause{0, 100'000'000};
  for (int tries = 0; tries < 5; ++tries) {
    if (::write(group, niceness.data(), niceness.size()) >= 0 || errno != EAGAIN) { return; }
    if (!may_wait) { return; }
    ::nanosleep(&kPause, nullptr);
  }
}

bool ends_within(int process, Duration time) {
  const File watched(static_cast<int>(::syscall(kPidfdOpenCall, process, 0U)));
  if (watched) {
    pollfd ended{watched.descriptor(), POLLIN, 0};
    return ::poll(&ended, 1, static_cast<int>(time / std::chrono::milliseconds(1))) == 1;
  }
  // Before Linux 5.3. A process that has ended has no memory, also before it is reaped.
  constexpr Duration kStep = std::chrono::milliseconds(10);
  for (; pages_of(std::to_string(process)).all > 0; time -= kStep) {
    if (time < kStep) { return false; }
    std::this_thread::sleep_for(kStep);
  }
  return true;
}

void limit_this_process(std::uint64_t more_bytes, Duration core_time) {
  lower_limit(RLIMIT_CORE, 0);
  lower_limit(RLIMIT_CPU, static_cast<rlim_t>(core_time / std::chrono::seconds(1)));
  // A sanitizer has already reserved terabytes of the address space.
  lower_limit(RLIMIT_AS, pages_of("self").all + more_bytes);
  std::ofstream("/proc/self/oom_score_adj") << 1000;
}

// Left alone, glibc raises this size up to 32 MB, and keeps what lies below it.
void return_freed_memory() {
  ::mallopt(M_MMAP_THRESHOLD, 256 << 10);  // NOLINT(concurrency-mt-unsafe): at the node's start
}

void name_this_thread(const char* name) { (void)::pthread_setname_np(::pthread_self(), name); }

std::filesystem::path own_program() {
  std::error_code error;
  std::string program = std::filesystem::read_symlink(kOwnProgram, error);
  // After an update, the new program is where this one was.
  constexpr std::string_view kGone = " (deleted)";
  if (program.ends_with(kGone)) { program.resize(program.size() - kGone.size()); }
  return status_of(program) ? program : kOwnProgram;
}

std::string program_to_restart() { return kOwnProgram; }

}  // namespace murmur::platform
