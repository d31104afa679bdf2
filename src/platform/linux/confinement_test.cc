#include "platform/confinement.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <functional>
#include <thread>

#include "platform/files.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

constexpr std::size_t kGranted = 64U << 20U;
constexpr int kNotConfined = 255;

using Action = std::function<bool()>;

/// Runs the action in a child process. Returns 0 if it succeeds, otherwise its errno.
int in_child(const Action& action) {
  const pid_t child = ::fork();
  if (child == 0) {
    errno = EDOM;  // for an action that fails without one
    ::_exit(action() ? 0 : errno);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

int confined(const Action& action) {
  return in_child([&] {
    if (!confine(kGranted)) { ::_exit(kNotConfined); }
    return action();
  });
}

void expect_denied(const char* name, const Action& action) {
  EXPECT_EQ(in_child(action), 0) << name;
  EXPECT_EQ(confined(action), EPERM) << name;
}

bool maps(std::size_t size, int protection) {
  return ::mmap(nullptr, size, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) != MAP_FAILED;
}

class Confinement : public ::testing::Test {
 protected:
  void SetUp() override {
#ifdef __SANITIZE_ADDRESS__
    GTEST_SKIP() << "ASan needs denied system calls, and its exit status would look like EPERM";
#endif
    if (!variable("MURMUR_TEST_EMULATED").empty()) {
      GTEST_SKIP() << "the emulator has no seccomp";
    }
  }
};

TEST_F(Confinement, DeniesFiles) {
  const ScratchFolder folder = ScratchFolder::make().value();
  const std::string file = folder.path() + "/file";
  expect_denied("create", [&] { return ::open(file.c_str(), O_WRONLY | O_CREAT, 0600) >= 0; });
  expect_denied("open", [&] { return ::open(file.c_str(), O_RDONLY) >= 0; });
  expect_denied("unlink", [&] { return ::unlink(file.c_str()) == 0; });
}

TEST_F(Confinement, DeniesNewSockets) {
  expect_denied("IP", [] { return ::socket(AF_INET, SOCK_STREAM, 0) >= 0; });
  expect_denied("Unix", [] { return ::socket(AF_UNIX, SOCK_STREAM, 0) >= 0; });
}

TEST_F(Confinement, DeniesNewCode) {
  expect_denied("exec", [] { return ::execl("/bin/true", "true", nullptr) == 0; });
  expect_denied("fork", [] { return ::fork() >= 0; });
  expect_denied("executable memory", [] { return maps(4096, PROT_READ | PROT_EXEC); });
}

TEST_F(Confinement, DeniesTouchingOtherProcesses) {
  const pid_t test = ::getpid();
  expect_denied("kill", [&] { return ::kill(test, 0) == 0; });
  expect_denied("tgkill", [&] { return ::tgkill(test, test, 0) == 0; });
  // Without a tracee the kernel itself would answer ESRCH.
  EXPECT_EQ(confined([&] { return ::ptrace(PTRACE_CONT, test, nullptr, nullptr) == 0; }), EPERM);
}

TEST_F(Confinement, LimitsMemoryForGood) {
  expect_denied("shared pages", [] {
    return ::mmap(nullptr, 4096, PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0) != MAP_FAILED;
  });
  EXPECT_EQ(confined([] { return maps(kGranted / 2, PROT_WRITE); }), 0);
  EXPECT_EQ(confined([] { return maps(kGranted * 2, PROT_WRITE); }), ENOMEM);
  const rlimit none{0, 0};
  expect_denied("setrlimit", [&] { return ::setrlimit(RLIMIT_CORE, &none) == 0; });
}

TEST_F(Confinement, AllowsThreadsAndConfinesThemToo) {
  const auto thread_is_denied = [] {
    bool is_denied = false;
    std::thread([&] { is_denied = ::socket(AF_UNIX, SOCK_STREAM, 0) < 0; }).join();
    return is_denied;
  };
  EXPECT_EQ(confined(thread_is_denied), 0);
}

TEST_F(Confinement, AFailedAssertionStillEndsTheProcess) {
  EXPECT_EQ(confined([]() -> bool { std::abort(); }), -SIGABRT);
}

TEST_F(Confinement, SaysWhyItFails) {
  const auto explains = [] {
    const Result<void> again = confine(kGranted);
    return !again && again.error().message.text().starts_with("cannot read /proc/self/statm: ");
  };
  EXPECT_EQ(confined(explains), 0);
}

TEST(Inheritance, ErasesTheEnvironmentAndClosesInheritedFiles) {
  const auto forgets = [] {
    const char* const first = ::environ[0];
    const int file = ::open("/dev/null", O_RDONLY);
    forget_inheritance();
    return first[0] == '\0' && ::environ == nullptr && ::close(file) != 0;
  };
  EXPECT_EQ(in_child(forgets), 0);
}

}  // namespace
}  // namespace murmur::platform
