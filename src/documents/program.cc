#include "documents/program.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <system_error>

#include "documents/child.h"

namespace murmur::extract {
namespace {

constexpr int kNotFound = 127;
constexpr rlim_t kComplaintBytesMax = 64U << 10U;

[[noreturn]] void become(std::vector<std::string> command, pid_t parent,
                         const std::array<int, 3>& streams) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) { ::_exit(1); }
  for (std::size_t i = 0; i < streams.size(); ++i) { ::dup2(streams[i], static_cast<int>(i)); }
  const rlimit memory{kMemoryBytesMax, kMemoryBytesMax};
  (void)::setrlimit(RLIMIT_AS, &memory);
  const rlimit complaints{kComplaintBytesMax, kComplaintBytesMax};
  (void)::setrlimit(RLIMIT_FSIZE, &complaints);
  ::signal(SIGXFSZ, SIG_IGN);
  // Pages side by side are faster than Tesseract's threads.
  ::setenv("OMP_THREAD_LIMIT", "1", 1);  // NOLINT(concurrency-mt-unsafe): there is one thread
  std::vector<char*> words(command.size() + 1);
  for (std::size_t i = 0; i < command.size(); ++i) { words[i] = command[i].data(); }
  ::execvp(words[0], words.data());
  ::_exit(kNotFound);
}

}  // namespace

Result<Ran> run_program(const std::vector<std::string>& command, std::string_view input,
                        const std::function<bool(std::string_view)>& take) {
  const Descriptor its_input(::memfd_create("input", MFD_CLOEXEC));
  const Descriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  std::array<int, 2> ends{-1, -1};
  if (errors.number() < 0 || !write_all(its_input.number(), input) ||
      ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return Error{std::generic_category().message(errno)};
  }
  const Descriptor output(ends[0]);
  Descriptor its_output(ends[1]);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) { return Error{std::generic_category().message(errno)}; }
  if (pid == 0) { become(command, parent, {its_input.number(), ends[1], errors.number()}); }
  its_output.close();
  Ran ran;
  ran.was_cut = !read_all(output.number(), take);
  if (ran.was_cut) { ::kill(pid, SIGKILL); }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {}
  ran.has_succeeded = status == 0 && !ran.was_cut;
  ran.is_missing = WIFEXITED(status) && WEXITSTATUS(status) == kNotFound;
  ::lseek(errors.number(), 0, SEEK_SET);
  read_all(errors.number(),
           [&](std::string_view piece) { return !(ran.complaints += piece).empty(); });
  return ran;
}

}  // namespace murmur::extract
