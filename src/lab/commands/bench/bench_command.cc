#include <array>
#include <iostream>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/options/options.h"
#include "lab/commands/commands.h"

namespace murmur::study {
namespace {

const char* const kBenchHelp =
    "Measures nodes on this machine.\n\n"
    "Usage: murmur bench load|calibrate [FLAGS]\n\n"
    "  load       Test whether queues stay bounded under a given load\n"
    "  calibrate  Measure how fast this device reads and writes, as a profile for murmur sim\n\n"
    "murmur bench load --help and murmur bench calibrate --help list the flags.\n";

constexpr std::array<std::pair<std::string_view, int (*)(const cli::CommandLine&)>, 2> kBenches{
    {{"load", bench_load}, {"calibrate", bench_calibrate}}};

int unknown_bench(const std::string& name) {
  std::vector<std::string> known{"--help"};
  for (const auto& [each, bench] : kBenches) { known.emplace_back(each); }
  std::cerr << "murmur bench: there is no command bench " << name << cli::did_you_mean(name, known)
            << " (see murmur bench --help)\n";
  return cli::kUsage;
}

}  // namespace

int bench_command(const cli::CommandLine& line) {
  if (line.empty()) {
    std::cerr << kBenchHelp;
    return cli::kUsage;
  }
  const cli::CommandLine rest(line.begin() + 1, line.end());
  for (const auto& [known, bench] : kBenches) {
    if (line.front() == known) { return bench(rest); }
  }
  if (line.front() == "--help" || line.front() == "-h") {
    std::cout << kBenchHelp;
    return cli::kDone;
  }
  return unknown_bench(line.front());
}

}  // namespace murmur::study
