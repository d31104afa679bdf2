#include "cli/command.h"

#include <array>
#include <iostream>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "daemon/settings/data_folder.h"
#include "models/catalogue.h"
#include "platform/desktop.h"
#include "platform/file.h"
#include "platform/process.h"
#include "platform/terminal.h"
#include "platform/text_files.h"

namespace murmur::cli {
namespace {

constexpr auto kCommands = std::to_array<Command>(
    {{"run", "Chat with a model; get it first if it is not here", run_command},
     {"ps", "List the nodes on this device", ps_command},
     {"stop", "Stop a node on this device", stop_command},
     {"pull", "Get a model, or list recommended small ones", pull_command},
     {"models", "List the models on this device; also: murmur list", models_command},
     {"list", "", models_command},
     {"rm", "Remove a pulled model", rm_command},
     {"serve", "Run a node", serve_command},
     {"up", "Start this device's node in its cluster; make a cluster if it has none", up_command},
     {"open", "Start this device's node, and open its page in the browser", open_command},
     {"join", "Run a node in an existing cluster", join_command},
     {"admit", "Let a device that wants to join into the cluster", admit_command},
     {"remove", "Take another device out of the cluster for good", remove_command},
     {"rename", "Give a device of the cluster a display name", rename_command},
     {"arrange", "Find the best use of your devices, and apply it", arrange_command},
     {"copy", "Copy the model of another device, and use it here", copy_command},
     {"leave", "Take the node out of its cluster", leave_command},
     {"peers", "Show the members of the cluster", peers_command},
     {"keys", "Show or change the keys of the cluster", keys_command},
     {"ask", "Ask a node one question", ask_command},
     {"chat", "Chat with a node", chat_command},
     {"launch", "Start a coding agent that uses the node: codex or claude", launch_command},
     {"forget", "Erase all chats that the models of this device have read", forget_command},
     {"library", "Keep a folder of documents on the node, to ask about it", library_command},
     {"batch", "Apply a prompt to each line, row or file, on all devices", batch_command},
     {"service", "Turn the node's automatic start on or off", service_command},
     {"doctor", "Say what is missing or blocked on this device, and what to do", doctor_command},
     {"demo", "Start a few nodes on this machine and let them answer a prompt together",
      demo_command}});

int version_command(const CommandLine& line, const BuildInfo& build) {
  Options options({"version", "Shows what this binary was built from.", "", "murmur version"});
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  std::cout << "murmur " << build.version << "\n"
            << "engine: "
            << (build.llama_cpp.empty() ? "none bundled" : "llama.cpp " + build.llama_cpp) << "\n"
            << "compiler: " << build.compiler << "\n";
  if (!build.llama_cpp_origin.empty()) {
    std::cout << "engine source: " << build.llama_cpp_origin << "\n";
  }
  return kDone;
}

std::string help(std::span<const Command> commands) {
  constexpr std::size_t kNameColumns = 10;
  std::string text =
      "Murmur: small language models on your own devices answer prompts together.\n"
      "\n"
      "Usage: murmur COMMAND [FLAGS]\n"
      "\n";
  for (const Command& command : commands) {
    if (command.summary.empty()) { continue; }
    const std::string name = pad_right(std::string(command.name), kNameColumns);
    text += "  " + name + std::string(command.summary) + "\n";
  }
  return text +
         "  engine    Run the bundled llama.cpp server, with its own flags\n"
         "  version   Show what this binary was built from\n"
         "\n"
         "murmur COMMAND --help lists the flags of a command.\n"
         "\n"
         "Examples:\n"
         "  murmur demo \"Name three rivers.\"\n"
         "  murmur run qwen3-0.6b\n"
         "  murmur up --model qwen3-0.6b\n";
}

/// Reports a failure if standard output could not be written.
int written(int code) {
  if (code != kDone || std::cout.flush()) { return code; }
  if (platform::is_reader_gone(platform::kOutput)) { return killed_by(platform::kPipeSignal); }
  std::cerr << "murmur: standard output cannot be written\n";
  return kFailed;
}

/// The names that other programs use for our commands.
constexpr std::array<std::pair<std::string_view, std::string_view>, 11> kOtherNames{
    {{"status", "ps"},
     {"show", "models"},
     {"ls", "list"},
     {"start", "run"},
     {"download", "pull"},
     {"get", "pull"},
     {"install", "pull"},
     {"remove", "rm"},
     {"delete", "rm"},
     {"kill", "stop"},
     {"quit", "stop"}}};

/// A faulty file must not keep a service from starting, so it only brings a warning.
void read_owners_catalogue() {
  const Result<std::string> folder = daemon::default_data_folder();
  const std::string path = folder ? *folder + "/catalogue.toml" : "";
  if (!platform::status_of(path)) { return; }
  const auto text = read_text_file(path, 1U << 20U);
  auto all = text ? models::read_catalogue(*text) : text.error();
  if (all) { return models::set_catalogue(*std::move(all)); }
  std::cerr << "murmur: " << path << ": " << printable(all.error().message)
            << "; until that is mended, only the built-in catalogue counts\n";
}

int unknown(const std::string& name, std::span<const Command> commands) {
  for (const auto& [other, ours] : kOtherNames) {
    if (name == other) {
      std::cerr << "murmur: there is no command " << name << "; try murmur " << ours
                << " (see murmur --help)\n";
      return kUsage;
    }
  }
  std::vector<std::string> known{"engine", "version", "--help"};
  for (const Command& command : commands) { known.emplace_back(command.name); }
  std::cerr << "murmur: there is no command " << name << did_you_mean(name, known)
            << " (see murmur --help)\n";
  return kUsage;
}

}  // namespace

std::span<const Command> commands() { return kCommands; }

int run(const CommandLine& line, std::span<const Command> commands, const BuildInfo& build) {
  if (!build.fault.empty()) { std::cerr << "murmur: " << build.fault << "\n"; }
  if (line.empty() && platform::has_own_console()) {
    int code = kFailed;  // the browser would hide the fault
    if (build.fault.empty()) {
      std::cout << "Murmur runs until you close this window.\n" << std::flush;
      code = open_command({});
    }
    if (code != kDone) {  // or the window would close on the reason
      std::cerr << "Press Enter to close this window.";
      std::cin.get();
    }
    return code;
  }
  if (line.empty()) {
    std::cerr << help(commands);
    return kUsage;
  }
  const std::string& name = line.front();
  const CommandLine rest(line.begin() + 1, line.end());
  if (name == "help" && !rest.empty()) { return run({rest.front(), "--help"}, commands, build); }
  for (const Command& command : commands) {
    if (name != command.name) { continue; }
    read_owners_catalogue();
    return written(command.run(rest));
  }
  if (name == "version" || name == "--version" || name == "-v") {
    return written(version_command(rest, build));
  }
  if (name == "--help" || name == "-h" || name == "help") {
    std::cout << help(commands);
    return written(kDone);
  }
  return unknown(name, commands);
}

}  // namespace murmur::cli
