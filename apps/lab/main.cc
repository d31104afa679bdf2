// The program `murmur-lab`: the commands that measure and simulate nodes.

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>

#include "cli/command.h"
#include "cli/hand_over.h"
#include "cli/options/options.h"
#include "lab/commands/commands.h"

namespace {

/// Restarts the program with huge pages. The simulator accesses gigabytes at random, which is
/// faster with them (docs/research/simulation.md, "How fast it is"), and glibc only enables
/// them at the start. The same holds for a larger cache of freed blocks: each run frees dozens of
/// one size.
void begin_again_with_huge_pages(char** argv) {
  constexpr const char* kTunables = "GLIBC_TUNABLES";
  // NOLINTBEGIN(concurrency-mt-unsafe): no thread has started yet
  if (std::getenv(kTunables) != nullptr) { return; }
  setenv(kTunables, "glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=200", 1);
  // NOLINTEND(concurrency-mt-unsafe)
  execv("/proc/self/exe", argv);  // returns only if it fails; then the program goes on without them
}

}  // namespace

int main(int argc, char** argv) {
  const murmur::cli::CommandLine line(argv + 1, argv + argc);
  const auto commands = murmur::study::commands();
  const auto is_asked = [&](const murmur::cli::Command& it) { return it.name == line.front(); };
  // The commands start their own program as nodes and engines. Those, and the help, are murmur's.
  if (line.empty() || std::ranges::none_of(commands, is_asked)) {
    return murmur::cli::hand_over("murmur", line);
  }
  if (line.front() == "sim") { begin_again_with_huge_pages(argv); }
  std::signal(SIGPIPE, SIG_IGN);  // a closed pipe must only fail the write
  try {
    return murmur::cli::run(line, commands, {});
  } catch (const std::exception& bug) {
    std::fprintf(stderr, "murmur: an exception escaped, which is a bug: %s\n", bug.what());
    return murmur::cli::kFailed;
  }
}
