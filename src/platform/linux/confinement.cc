#include "platform/confinement.h"

#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include "platform/linux/kernel_files.h"

namespace murmur::platform {
namespace {

constexpr int kAlwaysAllowed[] = {
    // Descriptors that are open: the sockets, the log and /proc/stat.
    SCMP_SYS(recvfrom), SCMP_SYS(pread64), SCMP_SYS(write), SCMP_SYS(writev), SCMP_SYS(close),
    // Memory.
    SCMP_SYS(brk), SCMP_SYS(munmap), SCMP_SYS(mremap),
    // Threads.
    SCMP_SYS(futex), SCMP_SYS(set_robust_list), SCMP_SYS(rseq), SCMP_SYS(sched_yield),
    SCMP_SYS(getpid), SCMP_SYS(gettid), SCMP_SYS(exit), SCMP_SYS(exit_group),
    // Time.
    SCMP_SYS(clock_gettime), SCMP_SYS(gettimeofday), SCMP_SYS(clock_nanosleep),
    // Its own signals.
    SCMP_SYS(rt_sigaction), SCMP_SYS(rt_sigprocmask), SCMP_SYS(rt_sigreturn),
    SCMP_SYS(restart_syscall)};

Error cannot_confine(const std::string& step, int error) {
  return Error{"cannot " + step + ": " + std::generic_category().message(error)};
}

/// Returns 0, or a negative errno.
int add_rules(scmp_filter_ctx filter) {
  constexpr scmp_datum_t kWithPidfd = 0x1000;  // CLONE_PIDFD, which older headers lack
  // These flags of clone() would make something else than an ordinary thread.
  constexpr scmp_datum_t kUnusual = CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC |
                                    CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET | kWithPidfd;
  const std::pair<int, scmp_arg_cmp> allowed_if[] = {
      {SCMP_SYS(sendto), {4, SCMP_CMP_EQ, 0, 0}},  // names no address
      {SCMP_SYS(mprotect), {2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0}},
      {SCMP_SYS(madvise), {2, SCMP_CMP_EQ, MADV_DONTNEED, 0}},
      {SCMP_SYS(clone), {0, SCMP_CMP_MASKED_EQ, CLONE_THREAD | kUnusual, CLONE_THREAD}},
      {SCMP_SYS(tgkill), {0, SCMP_CMP_EQ, static_cast<scmp_datum_t>(::getpid()), 0}},  // abort()
  };
  // A filter cannot see the flags of clone3(). After this answer the C library uses clone().
  int status = seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(ENOSYS), kClone3Call, 0, nullptr);
  for (const int call : kAlwaysAllowed) {
    status = std::min(status, seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call, 0, nullptr));
  }
  for (const auto& [call, condition] : allowed_if) {
    status = std::min(status, seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call, 1, &condition));
  }
  // Shared pages would outlast their mapping, and so escape the limit on the address space.
  const std::array<scmp_arg_cmp, 2> private_data{
      {{2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0}, {3, SCMP_CMP_MASKED_EQ, MAP_TYPE, MAP_PRIVATE}}};
  return std::min(status, seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, SCMP_SYS(mmap),
                                                 private_data.size(), private_data.data()));
}

Result<void> filter_system_calls() {
  const std::unique_ptr<void, decltype(&seccomp_release)> filter(
      seccomp_init(SCMP_ACT_ERRNO(EPERM)), seccomp_release);
  int status = filter ? add_rules(filter.get()) : -ENOSYS;
  if (status == 0) { status = seccomp_attr_set(filter.get(), SCMP_FLTATR_CTL_TSYNC, 1); }
  if (status == 0) { status = seccomp_attr_set(filter.get(), SCMP_FLTATR_API_SYSRAWRC, 1); }
  if (status == 0) { status = seccomp_load(filter.get()); }
  if (status != 0) { return cannot_confine("filter system calls with seccomp", -status); }
  return {};
}

Result<void> limit_memory(std::uint64_t more_bytes) {
  const std::uint64_t mapped = pages_of("self").all;
  rlimit space{};
  if (mapped == 0 || ::getrlimit(RLIMIT_AS, &space) != 0) {
    return cannot_confine("read /proc/self/statm", errno);
  }

  space.rlim_cur = space.rlim_max = std::min<rlim_t>(space.rlim_cur, mapped + more_bytes);
  const rlimit none{0, 0};
  if (::setrlimit(RLIMIT_AS, &space) != 0 || ::setrlimit(RLIMIT_CORE, &none) != 0) {
    return cannot_confine("limit the memory", errno);
  }
  std::ofstream("/proc/self/oom_score_adj") << "1000";  // a courtesy, which may fail
  return {};
}

}  // namespace

void forget_inheritance() {
  if (::syscall(kCloseRangeCall, 3U, ~0U, 0U) != 0) {
    for (int descriptor = 3; descriptor < 4096; ++descriptor) { ::close(descriptor); }  // Linux 5.8
  }
  for (char** entry = ::environ; entry != nullptr && *entry != nullptr; ++entry) {
    ::explicit_bzero(*entry, std::strlen(*entry));
  }
  ::clearenv();  // NOLINT(concurrency-mt-unsafe): there is one thread
}

void make_threads_small(std::size_t stack_bytes) {
  ::mallopt(M_ARENA_MAX, 1);  // NOLINT(concurrency-mt-unsafe): there is one thread
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setstacksize(&attributes, stack_bytes);
  ::pthread_setattr_default_np(&attributes);
  ::pthread_attr_destroy(&attributes);
}

bool take_socket(int stream) {
  const auto status = status_of(stream);
  return status && status->kind == FileStatus::Kind::Socket && ::fcntl(stream, F_SETFL, 0) == 0;
}

File split_off(const std::function<void(int socket)>& serve) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) { return {}; }
  if (::fork() == 0) {
    for (const int other : {ends[0], kInput, kOutput}) { ::close(other); }
    serve(ends[1]);
    ::_exit(0);
  }
  ::close(ends[1]);
  return File(ends[0]);
}

void drop_pages(const File& file) {
  constexpr unsigned kWriteAndWait =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  ::sync_file_range(file.descriptor(), 0, 0, kWriteAndWait);
  ::posix_fadvise(file.descriptor(), 0, 0, POSIX_FADV_DONTNEED);
}

Result<void> confine(std::uint64_t more_bytes) {
  if (auto limited = limit_memory(more_bytes); !limited) { return limited; }
  return filter_system_calls();
}

}  // namespace murmur::platform
