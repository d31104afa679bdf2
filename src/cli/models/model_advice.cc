#include "cli/models/model_advice.h"

#include <unicode/uloc.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <chrono>
#include <exception>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/models/find_model.h"
#include "cli/options/options.h"
#include "daemon/device/model_list.h"
#include "daemon/settings/node_config.h"
#include "engine/device_facts.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "models/rerankers.h"
#include "models/store.h"
#include "models/supply.h"
#include "platform/machine.h"
#include "platform/process.h"
#include "server/admin/operation.h"

namespace murmur::cli {
namespace {

constexpr auto kRatingPatience = std::chrono::seconds(5);
constexpr auto kRatingPause = std::chrono::milliseconds(300);
constexpr int kRatingAsksMax = 200;

void announce_measuring(CommandContext& command) {
  if (command.errors.is_terminal()) { command.errors.write("measuring this device's speed\n"); }
}

/// Returns the address of the member that has this data folder; empty: none runs. A node outside a
/// cluster knows no more than the command itself.
std::string member_with_data(const std::string& data_folder) {
  const Result<std::string> data = data_folder_or_default(data_folder);
  if (!data) { return ""; }
  for (const daemon::RunningNode& node : own_nodes()) {
    if (!node.stopping && daemon::is_same_file(node.data_folder, *data)) { return node.url; }
  }
  return "";
}

/// Returns nothing if the node does not answer, or is of a release that rates no models.
std::optional<http::ModelsView> rated_by_node(CommandContext& command, const std::string& url,
                                              bool may_measure) {
  const Result<NodeAddress> node = node_address({.url = url});
  if (!node) { return std::nullopt; }
  net::HttpClient client =
      client_of(command.context, *node, {.connect = kRatingPatience, .silence = kRatingPatience});
  for (int asks = 1;; ++asks) {
    const auto json =
        fetch_json(command.place(), client, with_key({.target = "/murmur/models"}, *node));
    auto view = json ? http::parse_models_view(*json) : std::nullopt;
    if (!view || view->recommended.empty()) { return std::nullopt; }
    if (!view->measuring || !may_measure || asks == kRatingAsksMax || command.broken_off()) {
      return view;
    }
    if (asks == 1) { announce_measuring(command); }
    command.context.run_for(kRatingPause);
  }
}

/// Returns nothing if the measurement is interrupted.
template <class Value>
std::optional<Value> measured_here(CommandContext& command, boost::asio::awaitable<Value> work) {
  const auto value = std::make_shared<std::optional<Value>>();  // it may end after Ctrl-C
  boost::asio::co_spawn(command.context, std::move(work),
                        [value](const std::exception_ptr& /*escaped*/, Value measured) {
                          *value = std::move(measured);
                        });
  while (!*value && !command.interrupt.raised()) { command.context.run_one(); }
  return *value;
}

void measure_device(CommandContext& command, split::Device& device) {
  announce_measuring(command);
  const auto executor = command.context.get_executor();
  const std::string program = platform::program_to_restart();
  const auto speeds = measured_here(command, engine::measure_speeds(executor, program, 0));
  if (!speeds || !*speeds) { return; }
  device.speeds = **speeds;
  const auto gpu = measured_here(command, engine::measure_gpu(executor, program));
  if (gpu && gpu->is_worth_using()) { device.card = gpu->card; }
}

}  // namespace

http::ModelsView rated_models(CommandContext& command, const std::string& data_folder,
                              bool may_measure) {
  if (const std::string url = member_with_data(data_folder); !url.empty()) {
    if (auto view = rated_by_node(command, url, may_measure)) { return *std::move(view); }
  }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder || command.interrupt.raised()) { return {}; }
  split::Device device;
  device.bytes = platform::free_memory_bytes().value_or(std::numeric_limits<std::uint32_t>::max());
  if (may_measure) { measure_device(command, device); }
  const auto room = daemon::room_alone(std::move(device), daemon::NodeConfig().context_tokens);
  const models::Store store(*folder);
  const models::Housemate own = daemon::housemate_with(store, room.device, room.tokens(0));
  for (bool asks = may_measure; asks;) {  // until the hub has the recommended one
    const auto plan = models::Planner({own}, models::obtainable_models(store, own.stored))
                          .recommend(user_language());
    const auto* const model = plan ? models::first_unasked(store, plan->parts[0].files) : nullptr;
    asks = model != nullptr && models::ask_hub(store, *model).is_noted;
  }
  return daemon::ModelList(*folder).view(room);
}

std::string user_language() {
  for (const char* const name : {"LC_ALL", "LC_MESSAGES", "LANG"}) {
    const std::string locale = platform::variable(name);
    if (locale.empty()) { continue; }
    const std::string code = locale.substr(0, locale.find_first_of("_.@"));
    return code == "C" || code == "POSIX" || code.empty() ? "en" : code;
  }
  const std::string_view system = uloc_getDefault();  // Windows has no such variables
  return system.size() < 2 ? "en" : std::string(system.substr(0, system.find('_')));
}

namespace {

bool fits_this_device(const std::string& path) {
  const auto shape = engine::read_shape(path);
  const auto free = platform::free_memory_bytes();
  if (!shape || !free) { return true; }  // the start reports a damaged file
  return split::whole_bytes(*shape, daemon::NodeConfig().context_tokens) <= *free;
}

}  // namespace

std::string first_model(const std::string& data_folder, bool lends,
                        const std::vector<std::string>& withheld) {
  const auto fits = [](const models::StoredModel& it) { return fits_this_device(it.path); };
  std::string largest = daemon::stand_in(data_folder + "/models", withheld, fits);
  if (!largest.empty()) { return largest; }
  return lends ? std::string(daemon::kNoModel) : "qwen2.5-0.5b-instruct";
}

Result<void, int> get_guesser(const std::string& command, daemon::NodeConfig& config) {
  if (config.guesser == daemon::kGuesserAuto || config.guesser == daemon::kGuesserOff) {
    return {};
  }
  if (!config.engine_url.empty() || !config.engine_program.empty()) {
    return report(command,
                  "--guesser needs the bundled engine; give that server its own draft model",
                  kUsage);
  }
  auto file = find_or_pull(command, config.guesser, config.cluster.data_folder);
  if (!file) { return file.error(); }
  const auto summary = engine::check_gguf(*file);
  if (!summary) { return report(command, "--guesser: " + summary.error().message, kUsage); }
  if (summary->pooling != engine::Pooling::None || summary->is_reranker) {
    return report(
        command, "--guesser: " + config.guesser + " cannot write; name a small chat model", kUsage);
  }
  config.guesser = *std::move(file);
  return {};
}

Result<void, int> get_reranker(const std::string& command, daemon::NodeConfig& config) {
  if (config.reranker.empty() || config.reranker == daemon::kNoReranker) { return {}; }
  auto file = find_or_pull(command, config.reranker, config.cluster.data_folder);
  if (!file) { return file.error(); }
  const auto summary = engine::check_gguf(*file);
  if (!summary) { return report(command, "--reranker: " + summary.error().message, kUsage); }
  if (!summary->is_reranker) {
    return report(
        command,
        "--reranker: " + config.reranker + " is not a reranker; murmur pull reranker gets one",
        kUsage);
  }
  config.reranker = *std::move(file);
  return {};
}

}  // namespace murmur::cli
