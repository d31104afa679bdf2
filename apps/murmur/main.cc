// The program `murmur`: the commands for users and the bundled engine in one binary.

#include <cstdio>
#include <exception>
#include <string>
#include <string_view>
#include <vector>

#include "base/version/version.h"
#include "cli/command.h"
#include "cli/hand_over.h"
#include "cli/options/options.h"
#include "documents/child.h"
#include "platform/process.h"

#ifdef MURMUR_HAS_ENGINE
#include "engine.h"
#include "engine_level.h"
#endif

namespace {

#ifdef MURMUR_HAS_ENGINE
/// Runs the engine that fits this processor best, which is usually another program.
int run_engine(int argc, char** argv) {
  const murmur::EngineChoice choice = murmur::choose_engine(murmur::kEngineLevel);
  if (!choice.program.empty()) {
    (void)murmur::platform::become(choice.program.string(), {argv + 1, argv + argc});
  }
  return murmur::run_engine(argc, argv);
}

std::string engine_version() {
  const murmur::EngineChoice choice = murmur::choose_engine(murmur::kEngineLevel);
  return std::string(MURMUR_LLAMA_CPP_VERSION) + ", kernels for " + std::string(choice.level);
}

std::string installation_fault() {
  const std::string folder = murmur::choose_engine(murmur::kEngineLevel).missing_folder.string();
  if (folder.empty()) { return ""; }
  return folder + " is missing, so models would be many times slower. Unpack the whole archive, " +
         "and make a link or a shortcut to this program in place of a copy";
}
#else
int run_engine(int /*argc*/, char** /*argv*/) {
  std::fputs(
      "murmur engine: this binary was built without llama.cpp (-DMURMUR_BUNDLED_ENGINE=OFF)\n",
      stderr);
  return murmur::cli::kUsage;
}

std::string engine_version() { return ""; }
std::string installation_fault() { return ""; }
#endif

/// Becomes murmur-lab, which has the commands that measure and simulate nodes.
int run_in_lab(const std::string& command, murmur::cli::CommandLine line) {
  line.insert(line.begin(), command);
  return murmur::cli::hand_over("murmur-lab", line);
}

std::vector<murmur::cli::Command> all_commands() {
  using murmur::cli::CommandLine;
  const auto own = murmur::cli::commands();
  std::vector<murmur::cli::Command> all(own.begin(), own.end());
  all.push_back({"eval", "Compare plans and models on a dataset, with nodes on this machine",
                 [](const CommandLine& line) { return run_in_lab("eval", line); }});
  all.push_back({"bench", "Measure nodes on this machine, for example under load",
                 [](const CommandLine& line) { return run_in_lab("bench", line); }});
  all.push_back({"sim", "Simulate nodes under load, on virtual time",
                 [](const CommandLine& line) { return run_in_lab("sim", line); }});
  return all;
}

}  // namespace

int main(int argc, char** argv) {
  murmur::platform::prepare_process();
  if (argc > 1 && std::string_view(argv[1]) == "engine") { return run_engine(argc, argv); }
  if (argc == 3 && argv[1] == murmur::extract::kChildCommand) {
    return murmur::extract::run_child(argv[2]);
  }

  const murmur::cli::BuildInfo build{std::string(murmur::build_version()), engine_version(),
                                     MURMUR_COMPILER, MURMUR_LLAMA_CPP_ORIGIN,
                                     installation_fault()};
  try {
    return murmur::cli::run({argv + 1, argv + argc}, all_commands(), build);
  } catch (const std::exception& bug) {
    std::fprintf(stderr, "murmur: an exception escaped, which is a bug: %s\n", bug.what());
    return murmur::cli::kFailed;
  }
}
