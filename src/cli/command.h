#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::cli {

/// The words after the command's name.
using CommandLine = std::vector<std::string>;

/// One command of `murmur`.
struct Command {
  std::string_view name;
  std::string_view summary;                  ///< its line in `murmur --help`; empty: it has none
  int (*run)(const CommandLine& line) = {};  ///< returns the exit code (options.h)
};

/// Information about the build, set by apps/murmur.
struct BuildInfo {
  std::string version;    ///< of murmur
  std::string llama_cpp;  ///< the bundled engine: tag, commit and kernels; empty: none
  std::string compiler;
  std::string llama_cpp_origin;  ///< the upstream release of the bundled engine; empty: none
  std::string fault = {};        ///< of the installation, with its cure; empty: none
};

// The functions of the commands.
[[nodiscard]] int run_command(const CommandLine& line);
[[nodiscard]] int ps_command(const CommandLine& line);
[[nodiscard]] int stop_command(const CommandLine& line);
[[nodiscard]] int serve_command(const CommandLine& line);
[[nodiscard]] int up_command(const CommandLine& line);
[[nodiscard]] int open_command(const CommandLine& line);
[[nodiscard]] int join_command(const CommandLine& line);
[[nodiscard]] int service_command(const CommandLine& line);
[[nodiscard]] int doctor_command(const CommandLine& line);
[[nodiscard]] int admit_command(const CommandLine& line);
[[nodiscard]] int remove_command(const CommandLine& line);
[[nodiscard]] int rename_command(const CommandLine& line);
[[nodiscard]] int arrange_command(const CommandLine& line);
[[nodiscard]] int copy_command(const CommandLine& line);
[[nodiscard]] int leave_command(const CommandLine& line);
[[nodiscard]] int peers_command(const CommandLine& line);
[[nodiscard]] int keys_command(const CommandLine& line);
[[nodiscard]] int pull_command(const CommandLine& line);
[[nodiscard]] int models_command(const CommandLine& line);
[[nodiscard]] int rm_command(const CommandLine& line);
[[nodiscard]] int ask_command(const CommandLine& line);
[[nodiscard]] int chat_command(const CommandLine& line);
[[nodiscard]] int launch_command(const CommandLine& line);
[[nodiscard]] int forget_command(const CommandLine& line);
[[nodiscard]] int library_command(const CommandLine& line);
[[nodiscard]] int batch_command(const CommandLine& line);
[[nodiscard]] int demo_command(const CommandLine& line);

/// Returns the commands of this module, in the order of the help.
[[nodiscard]] std::span<const Command> commands();

/// Runs the one of `commands` that `line` begins with; prints help if there is none.
[[nodiscard]] int run(const CommandLine& line, std::span<const Command> commands,
                      const BuildInfo& build);

}  // namespace murmur::cli
