#include "engine/stock_program.h"

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "base/text.h"
#include "engine/child_process.h"
#include "engine/core_use.h"
#include "engine/device_facts.h"
#include "engine/remote_server.h"
#include "net/asio.h"
#include "platform/machine.h"

namespace murmur::engine {
namespace {

/// The column of llama.cpp's help in which descriptions begin.
constexpr std::size_t kDescriptionColumn = 40;

/// Returns the part of a line of the help that has flags and their value. If that is too long for
/// its columns, the description begins in the next line.
std::string_view flags_part(std::string_view line) {
  const bool has_description =
      line.size() > kDescriptionColumn && line.substr(kDescriptionColumn - 2, 2) == "  ";
  return has_description ? line.substr(0, kDescriptionColumn) : line;
}

std::vector<std::string> words_of_flags(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t at = text.find_first_not_of(", "); at != text.npos;) {
    const std::size_t end = text.find_first_of(", ", at);
    words.emplace_back(text.substr(at, end - at));
    at = text.find_first_not_of(", ", end);
  }
  return words;
}

bool is_emulated(std::string_view gpu) {
  return gpu.starts_with("llvmpipe") || gpu.starts_with("SwiftShader");
}

/// Returns why a path cannot be run; empty if it can.
std::string why_not_runnable(const std::string& path) {
  std::error_code error;
  const auto type = std::filesystem::status(path, error).type();
  if (type == std::filesystem::file_type::not_found) { return "no such file"; }
  if (error) { return error.message(); }
  if (type != std::filesystem::file_type::regular) { return "is not a file"; }
  return platform::may_run(path) ? "" : "is not executable";
}

}  // namespace

ServerFlags::ServerFlags(const std::vector<std::string>& help_lines) {
  std::vector<std::string> names;  // of the entry that is being read
  for (const std::string_view line : help_lines) {
    std::string_view description = line;
    if (line.starts_with('-')) {
      const std::string_view part = flags_part(line);
      description.remove_prefix(part.size());
      names = words_of_flags(part);
      const auto value = std::ranges::find_if(names, [](auto& word) { return word[0] != '-'; });
      const bool takes_value = value != names.end();
      names.erase(value, names.end());
      for (const std::string& name : names) { flags_[name] = {takes_value, ""}; }
    }
    for (const std::string& name : names) { flags_[name].description += description; }
  }
}

bool ServerFlags::has(std::string_view flag, bool with_value) const {
  const auto found = flags_.find(flag);
  return found != flags_.end() && found->second.takes_value == with_value;
}

Result<void> ServerFlags::check() const {
  for (const std::string flag : {"--model", "--host", "--parallel", "--ctx-size"}) {
    if (has(flag, true)) { continue; }
    return Error{"is not a llama-server: its --help lists no " + flag +
                 "; name the llama-server of a llama.cpp build"};
  }
  if (!platform::kHasUnixSockets ||
      flags_.find("--host")->second.description.find(".sock") == std::string::npos) {
    return Error{
        "cannot listen on a Unix socket, and a port would be open to every user of this device; " +
        std::string(platform::kHasUnixSockets ? "use a newer llama.cpp, or " : "") +
        "start it yourself and give its address with --engine URL"};
  }
  return {};
}

ServerDevices ServerDevices::parse(const std::vector<std::string>& lines) {
  ServerDevices devices;
  bool is_in_list = false;  // backends write their own lines first
  for (const std::string& line : lines) {
    is_in_list = is_in_list || line.starts_with("Available devices");
    // "  CUDA0: NVIDIA GeForce RTX 3060 (12034 MiB, 11900 MiB free)"
    const std::size_t colon = line.find(": ");
    const std::size_t memory = line.rfind(" (");
    if (!is_in_list || !line.starts_with("  ") || !line.ends_with(" MiB free)") ||
        memory == line.npos || colon == line.npos || colon + 2 > memory) {
      continue;
    }
    const std::string name = line.substr(2, colon - 2);
    // Libraries for the processor, such as BLAS, are listed without memory.
    const bool is_processor =
        name.starts_with("CPU") || name == "BLAS" || line.compare(memory, 7, " (0 MiB") == 0;
    if (name.starts_with("RPC")) {
      devices.workers.push_back(name);
    } else if (!is_processor) {
      devices.gpus.push_back(line.substr(colon + 2, memory - colon - 2));
    }
  }
  return devices;
}

std::string ServerDevices::gpus_for(GpuUse use) const {
  if (use == GpuUse::Off) { return ""; }
  std::vector<std::string> used = gpus;
  if (use == GpuUse::Auto) { std::erase_if(used, is_emulated); }
  return joined_by(used, ", ");
}

Result<std::string> find_program(const std::string& name, std::string_view search_path) {
  const std::string cure = "; give the path of a llama-server, or \"bundled\"";
  const auto absolute = [](const std::string& path) {
    std::error_code error;
    return Result<std::string>(boost::system::in_place_value,
                               std::filesystem::absolute(path, error).string());
  };
  if (std::filesystem::path(name).has_parent_path()) {
    const std::string why = why_not_runnable(name);
    if (!why.empty()) { return Error{name + ": " + why + cure}; }
    return absolute(name);
  }
  if (const auto path = platform::find_on_path(name, std::string(search_path))) {
    return absolute(*path);
  }
  return Error{name + ": no such program in PATH" + cure};
}

std::vector<std::string> stock_arguments(EngineConfig config, const GgufSummary& model,
                                         const ServerFlags& flags, const ServerDevices& devices,
                                         const StockStart& start) {
  const std::vector<std::string> extra = std::exchange(config.extra_arguments, {});
  const auto bundled =
      engine_arguments(config, model, start.socket_path, start.on_gpu, start.free_bytes);
  std::vector<std::string> arguments;
  // Returns whether the server knows the flag.
  const auto add_known = [&](const std::string& flag,
                             const std::optional<std::string>& value = {}) {
    if (!flags.has(flag, value.has_value())) { return false; }
    arguments.push_back(flag);
    if (value) { arguments.push_back(*value); }
    return true;
  };
  for (std::size_t i = 1; i < bundled.size(); ++i) {  // the first is murmur's command
    const std::string& flag = bundled[i];
    std::optional<std::string> value;
    // Only the model's name can look like a flag.
    if (flag == "--alias" || (i + 1 < bundled.size() && !bundled[i + 1].starts_with("--"))) {
      value = bundled[++i];
    }
    if (!start.embeds && (flag == "--embeddings" || flag == "--pooling")) { continue; }
    if (!add_known(flag, value) && flag == "--no-ui") { add_known("--no-webui"); }
  }
  // Older versions have other defaults for these.
  for (const char* const flag : {"--jinja", "--slots", "--no-context-shift"}) { add_known(flag); }
  const bool offloads = start.on_gpu || !config.rpc_workers.empty();
  // A server that cannot fit a model to its devices leaves it on the processor by default.
  if (offloads && !flags.has("--fit", true)) { add_known("--gpu-layers", "999"); }
  if (!offloads && !flags.has("--device", true)) { add_known("--gpu-layers", "0"); }
  if (!start.on_gpu && !devices.gpus.empty() && !devices.workers.empty()) {
    add_known("--device", joined_by(devices.workers, ","));
  }
  arguments.insert(arguments.end(), extra.begin(), extra.end());
  return arguments;
}

namespace asio = boost::asio;
namespace {

constexpr Duration kAskingMax = std::chrono::minutes(1);  // each start initialises the GPU's driver
constexpr std::size_t kAnswerLinesMax = 5'000;            // its help has some 700

/// These come from Murmur's own additions to llama.cpp (apps/engine), so no stock server has them.
constexpr std::array<std::string_view, 11> kAlwaysLacks{
    "does not give way to other programs: beside a busy one it is very slow, unless --threads "
    "leaves a core free",
    "cannot break off a step of background work: a question may wait for one batch of its prompt",
    "does not fit a conversation to the chat template: the node sends a refused one again in "
    "another shape, but does not notice if the template drops a message",
    "reads the names of control tokens in a message as such: the node breaks them up with a "
    "zero-width space",
    "has no guard against a grammar that takes all memory: the node restarts it then",
    "does not find tool calls without their tags: they stay text",
    "may fail an answer that does not follow the chat template, instead of returning it as text",
    "may ignore a schema's pattern that has \\d, \\w or \\s",
    "answers some bad requests with 500 instead of 400",
    "does not read proposals ahead, and reads a prompt again for each sample",
    "cannot split a model over members that lend memory",
};

/// The result of running a program with one question.
struct ProgramAnswer {
  std::vector<std::string> lines;
  std::string failure;  ///< empty: it ended with status 0
};

asio::awaitable<ProgramAnswer> ask_program(asio::any_io_executor executor, ChildCommand command) {
  command.niceness = 0;  // it takes a moment, also on a busy device
  command.starts_at_once = true;
  ProgramAnswer answer;
  std::optional<ChildExit> exit;
  asio::steady_timer ended(executor, kAskingMax);
  ChildProcess::Handlers handlers;
  handlers.on_line = [&](const std::string& line) {
    if (answer.lines.size() < kAnswerLinesMax) { return answer.lines.push_back(line); }
    ended.cancel();
  };
  handlers.on_exit = [&](const ChildExit& how) {
    exit = how;
    ended.cancel();
  };
  const auto child = ChildProcess::start(executor, command, std::move(handlers));
  if (!child) { co_return ProgramAnswer{{}, child.error().message}; }
  co_await ended.async_wait(net::kNoThrow);
  if (!exit) {
    answer.failure = "it does not end";
  } else if (exit->by_signal || exit->number != 0) {
    answer.failure = to_string(*exit);
    if (!answer.lines.empty()) { answer.failure += ", " + printable(answer.lines.back()); }
  }
  co_return answer;
}

std::string version_among(const std::vector<std::string>& lines) {
  constexpr std::string_view kLabel = "version: ";
  for (const std::string& line : lines) {
    if (line.starts_with(kLabel)) { return printable(line.substr(kLabel.size())); }
  }
  return "unknown";
}

}  // namespace

StockServer::StockServer(EngineConfig& config, const GgufSummary& model)
    : config_(config),
      model_(model) {
  std::error_code error;
  config_.model_path = std::filesystem::absolute(config_.model_path, error).string();
  // llama.cpp counts the device's cores, whatever the affinity and the quota are.
  const CoreUse use;
  if (config_.threads == 0 && use.cores() < std::thread::hardware_concurrency()) {
    config_.threads = use.cores();
  }
}

asio::awaitable<Result<void>> StockServer::inspect(asio::any_io_executor executor) {
  ChildCommand question = command_with({"--help"});
  const ProgramAnswer help = co_await ask_program(executor, question);
  if (!help.failure.empty()) {
    co_return refusal("is not a llama-server that runs here: --help fails (" + help.failure + ")");
  }
  flags_ = ServerFlags(help.lines);
  if (const auto usable = flags_.check(); !usable) { co_return refusal(usable.error().message); }
  if (!config_.rpc_workers.empty() && !flags_.has("--rpc", true)) {
    co_return refusal("was built without --rpc; use a build with GGML_RPC, or the bundled engine");
  }
  question.arguments.assign(1, "--version");
  const ProgramAnswer version = co_await ask_program(executor, question);
  version_ = version_among(version.lines);
  const bool needs_devices = config_.gpu != GpuUse::Off || !config_.rpc_workers.empty();
  if (needs_devices && flags_.has("--list-devices", false)) {
    question.arguments.clear();
    if (!config_.rpc_workers.empty()) {
      question.arguments = {"--rpc", joined_by(config_.rpc_workers, ",")};
    }
    question.arguments.emplace_back("--list-devices");
    const ProgramAnswer listed = co_await ask_program(executor, question);
    if (listed.failure.empty()) { devices_ = ServerDevices::parse(listed.lines); }
  }
  if (config_.gpu == GpuUse::On && gpus().empty()) {
    co_return Error{"--gpu on: " + config_.stock_program +
                    " --list-devices shows no GPU; is it a build for yours, and is the driver "
                    "installed?"};
  }
  co_return read_names();
}

ChildCommand StockServer::command(const std::string& socket_path, bool on_gpu) const {
  return command_with(
      stock_arguments(config_, model_, flags_, devices_,
                      {socket_path, on_gpu, embeds_, platform::free_memory_bytes()}));
}

asio::awaitable<Result<StockServer::Verdict>> StockServer::examine(net::HttpClient& client) {
  constexpr unsigned kNotSupported = 501;
  bool has_progress = true;  // a model for embeddings has no streams
  if (model_.pooling == Pooling::None) {
    net::HttpRequest trial{
        .method = "POST",
        .target = "/completion",
        .body = R"({"prompt":"x","n_predict":1,"stream":true,"return_progress":true})"};
    const auto answer = co_await client.fetch(std::move(trial));
    if (!answer) { co_return refusal("does not answer a prompt: " + answer.error().message); }
    if (answer->status == kNotSupported && std::exchange(embeds_, false)) {
      co_return Verdict::StartAgain;
    }
    has_progress = answer->body.find("\"prompt_progress\"") != std::string::npos;
  }
  RemoteOptions options{.slots = config_.slots};
  auto found = co_await discover(client, std::move(options));
  if (!found) { co_return refusal("cannot be used: " + found.error().message); }
  traits_ = std::move(found->traits);
  traits_.fields.progress = has_progress;
  traits_.control_names = names_;
  // Nobody else uses this server, so a cancelled job's slot does become free.
  if (traits_.slot_free_max > Duration::zero()) { traits_.slot_free_max = Duration::max(); }
  discovered_lacks_ = std::move(found->lacks);
  co_return Verdict::Ready;
}

std::vector<std::string> StockServer::report() const {
  std::vector<std::string> lines{config_.stock_program + ", version " + version_};
  const auto lack = [&](std::string_view what) {
    lines.push_back("llama-server " + std::string(what));
  };
  if (config_.gpu == GpuUse::Auto) {
    lack(gpus().empty() ? "lists no real GPU: it uses the processor"
                        : "cannot measure its GPU: the node assumes that it is faster than the "
                          "processor (--gpu off if it is not)");
  }
  if (!gpus().empty() && !flags_.has("--fit", true)) {
    lack(
        "cannot fit a model to the GPU's memory: for one that is too big, give the number of "
        "layers with -- --gpu-layers N");
  }
  if (!embeds_) { lack("cannot give embeddings of a model that also answers: it only answers"); }
  if (!flags_.has("--cache-ram", true)) {
    lack("has no prompt cache: it keeps only each slot's last prompt");
  }
  if (!flags_.has("--jinja", false)) { lack("cannot run a model's own chat template, or tools"); }
  if (!traits_.fields.progress) {
    lack("sends nothing while it reads a prompt: the node waits for it up to 15 minutes");
  }
  lines.insert(lines.end(), discovered_lacks_.begin(), discovered_lacks_.end());
  for (const std::string_view what : kAlwaysLacks) { lack(what); }
  return lines;
}

ChildCommand StockServer::command_with(std::vector<std::string> arguments) const {
  // llama.cpp reads flags from the environment, too. It also loads every library in its current
  // folder that is called like a backend, whoever put it there.
  return {.program = config_.stock_program,
          .arguments = std::move(arguments),
          .dropped_environment = "LLAMA_",
          .directory = config_.socket_directory};
}

Error StockServer::refusal(const std::string& why) const {
  return Error{"--engine-program " + config_.stock_program + " " + why};
}

Result<void> StockServer::read_names() {
  std::ifstream file(config_.model_path, std::ios::binary);
  std::error_code error;
  const auto names =
      read_control_names(file, std::filesystem::file_size(config_.model_path, error));
  if (!names) { return Error{config_.model_path + ": " + names.error().message}; }
  names_ = std::make_shared<const ControlNames>(*names);
  return {};
}

}  // namespace murmur::engine
