#include "daemon/settings/start.h"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <concepts>
#include <filesystem>
#include <random>
#include <set>
#include <string_view>

#include "answers/exam/generated.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"
#include "cluster/gossip/messages.h"
#include "engine/launch.h"
#include "net/endpoint.h"
#include "platform/file.h"

namespace murmur::daemon {
namespace {

Result<std::vector<PeerOption>> read_peers(const NodeConfig& config) {
  std::vector<PeerOption> peers;
  std::set<std::string> names{config.name};
  for (const std::string& text : config.peers) {
    auto peer = parse_peer_option(text);
    if (!peer) { return peer.error(); }
    if (!names.insert(peer->name).second) {
      return Error{"two nodes are called " + peer->name +
                   ": give each peer its own name with NAME=URL"};
    }
    peers.push_back(*std::move(peer));
  }
  return peers;
}

node::Sharing sharing_of(const NodeConfig& config) {
  const auto names_in = [](const std::vector<std::string>& list) {
    node::Sharing::Names names(list.begin(), list.end());
    names.erase(std::string(kShareWithNone));
    return names;
  };
  const bool is_for_all = config.share_with.empty() || config.share_with.front() == kShareWithAll;
  return node::Sharing(is_for_all ? std::nullopt : std::optional(names_in(config.share_with)),
                       names_in(config.allowed_outside));
}

std::string name_suffix(std::string_view fingerprint) {
  constexpr std::size_t kDigits = 4;
  return "-" + std::string(fingerprint.substr(0, kDigits));
}

}  // namespace

std::uint64_t system_seed() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

Result<void> check_name(std::string_view name) {
  if (!name.empty() && name.size() <= gossip::kNameBytesMax && printable(name) == name) {
    return {};
  }
  return Error{"must be 1 to " + std::to_string(gossip::kNameBytesMax) +
               " bytes of UTF-8 without control characters"};
}

std::string host_name() {
  const boost::asio::io_context starts_winsock;
  boost::system::error_code unknown;
  const std::string host = boost::asio::ip::host_name(unknown);
  return check_name(host) ? host : "node";
}

std::string default_name(const NodeConfig& config) {
  return host_name() + "-" + std::to_string(config.port);
}

std::string cluster_name(const std::string& last_name, std::string_view fingerprint) {
  if (check_name(last_name)) { return last_name; }
  return host_name() + name_suffix(fingerprint);
}

std::string_view without_fingerprint(std::string_view name, std::string_view fingerprint) {
  const std::string suffix = name_suffix(fingerprint);
  const bool has_it = !fingerprint.empty() && name.size() > suffix.size() && name.ends_with(suffix);
  return has_it ? name.substr(0, name.size() - suffix.size()) : name;
}

std::string name_for_people(std::string_view name, std::string_view fingerprint,
                            std::string_view chosen) {
  return std::string(chosen.empty() ? without_fingerprint(name, fingerprint) : chosen);
}

Result<StartPlan> plan_start(const NodeConfig& config) {
  const std::array sources{&config.model_path, &config.script_path, &config.engine_url};
  const auto is_given = [](const std::string* source) { return !source->empty(); };
  if (std::count_if(sources.begin(), sources.end(), is_given) != (config.has_no_model ? 0 : 1)) {
    return Error{
        "a node needs a model: --model FILE.gguf, or --engine URL of a server that has one (or "
        "--script FILE to answer from a script)"};
  }
  const auto passed_on = engine::check_extra_arguments(config.engine_arguments);
  if (!passed_on) { return passed_on.error(); }
  StartPlan plan;
  auto peers = read_peers(config);
  if (!peers) { return peers.error(); }
  plan.peers = *std::move(peers);
  auto templates = read_templates(config);
  if (!templates) { return templates.error(); }
  plan.templates = *std::move(templates);
  auto access = read_user_access(config);
  if (!access) { return access.error(); }
  plan.access = *std::move(access);
  plan.seed = config.seed ? *config.seed : system_seed();
  return plan;
}

node::Setup core_setup(const NodeConfig& config, const StartPlan& plan, std::string name) {
  node::Setup setup;
  setup.self = {kSelf, std::move(name)};
  std::vector<node::PeerDirectory::Entry> named;
  for (std::size_t i = 0; i < plan.peers.size(); ++i) {
    const PeerOption& peer = plan.peers[i];
    node::PeerTraits traits;
    traits.model = peer.model;
    traits.parameters = moa::parameters_in(peer.model);
    named.push_back({{peer_id(i), peer.name}, std::move(traits)});
  }
  setup.peers = std::make_shared<const node::PeerDirectory>(std::move(named));
  setup.queue_limits = queueing::limits_for(config.queue_jobs, config.queue_bytes);
  setup.slots = config.slots;
  setup.seed = plan.seed;
  setup.own_work_only = config.work_for == kWorkForSelf;
  setup.sharing = sharing_of(config);
  setup.asks_for_exam = config.asks_for_exam;
  setup.takes_exams = !config.no_exam;
  // A node without peers has nothing to choose, and no list of members that shows the results.
  const bool can_have_peers = config.cluster.enabled || !plan.peers.empty();
  if (can_have_peers && !config.no_exam) { setup.exam = moa::generated_questions(moa::kExamSeed); }
  return setup;
}

namespace {

/// Calls `visit` with the key and the value of each setting.
void each_setting(auto& start, const auto& visit) {
  visit("name", start.name);
  visit("gossip_port", start.gossip_port);
  visit("gossip_address", start.gossip_address);
  visit("api_port", start.api_port);
  visit("api_address", start.api_address);
  visit("model", start.model);
  visit("engine", start.engine_url);
  visit("engine_model", start.engine_model);
  visit("engine_key_file", start.engine_key_path);
  visit("slots", start.slots);
  visit("ctx", start.context_tokens);
  visit("ctx_set", start.is_context_set);
  visit("engine_program", start.engine_program);
  visit("settings", start.limits.settings_path);
  visit("in_settings", start.limits.in_settings);
  visit("leaves_choice", start.leaves_choice);
  visit("host", start.host);
  visit("api_key_file", start.api_key_path);
  visit("tls_cert", start.tls_certificate_path);
  visit("tls_key", start.tls_key_path);
  visit("host_name", start.host_names);
  visit("allow_origin", start.allowed_origins);
}

std::string setting_text(const std::string& text) { return text; }
std::string setting_text(std::integral auto number) { return std::to_string(number); }
template <std::integral Number>
std::string setting_text(std::optional<Number> number) {
  return number ? std::to_string(*number) : "";
}
/// Requires that no item has a comma.
std::string setting_text(const std::vector<std::string>& items) {
  return engine::joined_by(items, ",");
}

void read_setting(std::string_view text, std::string& into) { into = text; }
void read_setting(std::string_view text, std::vector<std::string>& into) {
  while (!text.empty()) { into.emplace_back(take_before(text, ",")); }
}
void read_setting(std::string_view text, std::integral auto& into) { into = number_or(text, into); }
template <std::integral Number>
void read_setting(std::string_view text, std::optional<Number>& into) {
  if (const auto number = take_leading<Number>(text)) { into = number; }
}

void read_limit(std::string_view line, KeptLimits& into) {
  const std::string_view key = take_before(line, " ");
  const auto* const limit = std::ranges::find_if(
      kLimits, [key](const Limit& it) { return key == it.flag || key == it.old_key; });
  if (key.empty() || limit == kLimits.end() || line == limit->lifted_by) { return; }
  std::string& value = into.values[std::string(limit->flag)] = line;
  if (key == limit->flag) { return; }
  into.is_origin_unknown = true;
  if (key.ends_with("memory")) {  // in bytes, but the flags need a unit
    const auto bytes = static_cast<double>(number_or<std::uint64_t>(line, 0));
    value = fmt::format("{}M", std::min(bytes / 1e6, 1e6));
  }
}

std::string absolute_or_empty(const std::string& path) {
  return path.empty() ? "" : std::filesystem::absolute(path).string();
}

}  // namespace

bool is_missing(const std::string& path) {
  return std::filesystem::path(path).is_absolute() && !platform::status_of(path);
}

std::string missing_model_text(const std::string& path) {
  return "the model " + printable(path) +
         " is not there; the node takes it when it is back. To choose another one for good, use "
         "Models on its page, or start with --model NAME or --model auto";
}

LastStart LastStart::of(const NodeConfig& config) {
  const std::string path =
      config.has_no_model ? std::string(kNoModel) : absolute_or_empty(config.model_path);
  return {.name = config.name,
          .model = config.missing_model.empty() ? path : config.missing_model,
          .api_port = config.port,
          .engine_url = config.engine_url,
          .engine_model = config.engine_model,
          .engine_key_path = absolute_or_empty(config.engine_key_path),
          .slots = config.slots,
          .context_tokens = config.context_tokens,
          .api_address = net::is_loopback(config.listen_address) ? "" : config.listen_address,
          .limits = config.limits,
          .engine_program = config.engine_program,
          .is_context_set = config.is_context_set ? 1U : 0U,
          .leaves_choice = config.leaves_choice ? std::optional(1U) : std::nullopt,
          .host = config.listen_address == NodeConfig().listen_address ? "" : config.listen_address,
          .api_key_path = absolute_or_empty(config.api_key_path),
          .tls_certificate_path = absolute_or_empty(config.tls_certificate_path),
          .tls_key_path = absolute_or_empty(config.tls_key_path),
          .host_names = config.host_names,
          .allowed_origins = config.allowed_origins};
}

NodeConfig LastStart::engine_config() const {
  return {.model_path = model,
          .engine_url = engine_url,
          .engine_model = engine_model,
          .engine_key_path = engine_key_path,
          .slots = slots,
          .context_tokens = context_tokens,
          // Earlier releases stored the default, too.
          .is_context_set = is_context_set != 0 || context_tokens != NodeConfig().context_tokens,
          .engine_program = engine_program,
          .leaves_choice = leaves_choice == 1U};
}

std::vector<std::string> LastStart::to_lines() const {
  std::vector<std::string> lines;
  each_setting(*this, [&](const std::string& key, const auto& value) {
    const std::string text = setting_text(value);
    if (!text.empty()) { lines.push_back(key + " " + text); }
  });
  for (const auto& [flag, value] : limits.values) { lines.emplace_back(flag + " ").append(value); }
  return lines;
}

LastStart LastStart::from_lines(const std::vector<std::string>& lines) {
  LastStart start;
  for (const std::string_view line : lines) {
    each_setting(start, [&](const std::string& key, auto& value) {
      if (line.starts_with(key + " ")) { read_setting(line.substr(key.size() + 1), value); }
    });
    read_limit(line, start.limits);
  }
  return start;
}

}  // namespace murmur::daemon
