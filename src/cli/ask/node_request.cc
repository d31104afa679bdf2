#include "cli/ask/node_request.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <exception>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/text.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/node_config.h"
#include "models/names.h"

namespace murmur::cli {
namespace {

using Response = Result<net::HttpResponse>;

}  // namespace

void pause(AskPlace place, Duration time) {
  bool is_over = false;
  boost::asio::steady_timer timer(place.context, time);
  timer.async_wait([&is_over](const boost::system::error_code&) { is_over = true; });
  while (!is_over) {
    if (place.interrupt.raised()) { timer.cancel(); }
    place.context.run_one();
  }
}

Result<net::HttpResponse> fetch(AskPlace place, net::HttpClient& client, net::HttpRequest request) {
  return run_exchange(place, client, client.fetch(std::move(request)));
}

Result<net::HttpResponse> run_exchange(AskPlace place, net::HttpClient& client,
                                       boost::asio::awaitable<Response> exchange) {
  std::optional<Response> response;
  std::exception_ptr escaped;
  boost::asio::co_spawn(place.context, std::move(exchange),
                        [&](std::exception_ptr exception, Response ended) {
                          escaped = std::move(exception);
                          response = std::move(ended);
                        });
  for (bool aborted = false; !response;) {
    place.context.run_one();
    if (!aborted && (place.interrupt.raised() || place.output.closed())) {
      client.abort();
      aborted = true;
    }
  }
  if (escaped) { std::rethrow_exception(escaped); }
  return *std::move(response);
}

Result<std::string, AskFailure> fetch_json(AskPlace place, net::HttpClient& client,
                                           net::HttpRequest request) {
  const Response response = fetch(place, client, std::move(request));
  if (!response) { return AskFailure{response.error().message, true}; }
  if (response->status != 200) { return AskFailure{refusal_text(*response)}; }
  return Result<std::string, AskFailure>(boost::system::in_place_value, response->body);
}

net::HttpRequest owner_post(const std::string& target, std::string body) {
  return {.method = "POST", .target = target, .headers = {}, .body = std::move(body)};
}

net::HttpRequest owner_post(const std::string& target, std::string_view field,
                            std::string_view value) {
  openai::JsonWriter body;
  return owner_post(target, body.begin_object().member(field, value).end_object().take());
}

Result<std::string, int> fetch_for(const std::string& command, const NodeFlags& flags,
                                   net::HttpRequest request) {
  const Result<NodeAddress> node = node_address(flags);
  if (!node) { return report(command, node.error().message, kUsage); }
  CommandContext here;
  net::HttpClient client = client_of(here.context, *node, {.silence = kOperationPatience});
  Result<std::string, AskFailure> json =
      fetch_json(here.place(), client, with_key(std::move(request), *node));
  if (here.interrupt.raised()) { return killed_by(here.interrupt.signal()); }
  if (!json) { return report(command, json.error()); }
  return *std::move(json);
}

std::string remains_in(std::string_view json) {
  openai::JsonReader reader(json, {});
  const openai::Field remains = reader.root()["murmur"]["remains"];
  std::string lines;
  for (const openai::Field& it : remains.items(remains.size())) {
    lines += one_line(it.text().value_or("")) + "\n";
  }
  return lines;
}

int report(const std::string& command, const AskFailure& failure) {
  if (!failure.unreachable) { return report(command, failure.message, kFailed); }
  return report(command,
                "no node answers: " + failure.message +
                    "; start one with murmur up, or name another with --node URL",
                kFailed);
}

NodeHealth fetch_health(AskPlace place, const NodeAddress& node) {
  constexpr Duration kPatience = std::chrono::seconds(2);
  net::HttpClient client =
      client_of(place.context, node, {.connect = kPatience, .silence = kPatience});
  const Result<net::HttpResponse> response =
      fetch(place, client, with_key({.target = "/health"}, node));
  if (!response) { return {}; }
  const auto health = parse_object(response->body);
  if (!health) { return {}; }
  NodeHealth found{text_at(*health, "status"), text_at(*health, "model")};
  found.name = text_at(*health, "node");
  found.why_no_model = text_at(*health, "why_no_model");
  found.model_is_coming = flag_at(*health, "model_is_coming");
  found.context_tokens = count_at(*health, "context_tokens");
  const boost::json::object& queue = object_at(*health, "queue");
  found.jobs = count_at(queue, "waiting") + count_at(queue, "running");
  return found;
}

namespace {

/// Returns whether the node accepts connections at the default address. One that listens on all
/// addresses does, too.
bool is_at_default(const daemon::RunningNode& node) {
  const std::string_view all = kDefaultNode;
  return node.url.ends_with(all.substr(all.rfind(':')));
}

enum class Likelihood { IdleSoon, Stays, InCluster, OfDevice };

Likelihood likelihood(const daemon::RunningNode& node, const std::string& device_folder) {
  if (node.stops_when_idle) { return Likelihood::IdleSoon; }
  if (node.data_folder.empty()) { return Likelihood::Stays; }
  const auto normal = [](const std::string& path) {
    return std::filesystem::path(path).lexically_normal();
  };
  return normal(node.data_folder) == normal(device_folder) ? Likelihood::OfDevice
                                                           : Likelihood::InCluster;
}

/// Gives `look` a place from which it can ask nodes. Ctrl-C meanwhile ends the command.
void look_around(const std::function<void(AskPlace)>& look) {
  int signal = 0;
  {
    CommandContext here;
    look(here.place());
    signal = here.interrupt.signal();
  }
  if (signal != 0) { (void)std::raise(signal); }  // nothing catches it any more
}

}  // namespace

std::vector<daemon::RunningNode> own_nodes() {
  const Result<std::string> folder = daemon::running_nodes_folder();
  return folder ? daemon::running_nodes(*folder) : std::vector<daemon::RunningNode>();
}

std::vector<daemon::RunningNode> nodes_here(AskPlace place) {
  std::vector<daemon::RunningNode> nodes = own_nodes();
  if (std::any_of(nodes.begin(), nodes.end(), is_at_default)) { return nodes; }
  const Result<NodeAddress> usual = node_address({.url = kDefaultNode});
  if (!usual) { return nodes; }  // MURMUR_API_KEY is wrong, which the command itself will say
  const NodeHealth health = fetch_health(place, *usual);
  if (!health.status.empty()) { nodes.push_back({0, kDefaultNode, health.model, 0}); }
  return nodes;
}

std::string listed(const std::vector<daemon::RunningNode>& nodes) {
  std::string text;
  for (const daemon::RunningNode& node : nodes) {
    text += (text.empty() ? "" : ", ") + models::stem_of(models::base_name(node.source)) + " (" +
            node.url + ")";
  }
  return text;
}

Result<daemon::RunningNode> choose_usual_node(std::vector<daemon::RunningNode> nodes,
                                              const std::string& device_folder) {
  std::erase_if(nodes, [](const daemon::RunningNode& node) { return node.stopping; });
  Likelihood best = Likelihood::IdleSoon;
  for (const auto& node : nodes) { best = std::max(best, likelihood(node, device_folder)); }
  std::erase_if(nodes, [&](const daemon::RunningNode& node) {
    return likelihood(node, device_folder) != best;
  });
  if (nodes.empty()) { return daemon::RunningNode{.pid = 0, .url = kDefaultNode, .source = {}}; }
  const auto usual = std::find_if(nodes.begin(), nodes.end(), is_at_default);
  if (usual != nodes.end()) { return *usual; }
  if (nodes.size() == 1) { return nodes.front(); }
  return Error{"several nodes run on this device; choose one with --node URL: " + listed(nodes)};
}

std::vector<daemon::RunningNode> nodes_here() {
  std::vector<daemon::RunningNode> nodes;
  look_around([&](AskPlace place) { nodes = nodes_here(place); });
  return nodes;
}

Result<daemon::RunningNode> find_usual_node() {
  const Result<std::string> device_folder = daemon::default_data_folder();
  return choose_usual_node(nodes_here(), device_folder ? *device_folder : "");
}

std::optional<platform::OtherAccount> owner_of_usual_node() {
  const std::vector<daemon::RunningNode> nodes = nodes_here();
  const Result<std::string> device_folder = daemon::default_data_folder();
  const auto usual = choose_usual_node(nodes, device_folder ? *device_folder : "");
  const bool is_unlisted = usual && usual->pid == 0 && !nodes.empty() && nodes.back().pid == 0;
  return is_unlisted ? platform::other_account_at(daemon::NodeConfig().port) : std::nullopt;
}

std::string belongs_to(const platform::OtherAccount& owner) {
  return std::string("the node at ") + kDefaultNode + " belongs to " +
         (owner.is_service ? "the system's service" : "another account") +
         (owner.name.empty() ? "" : " (" + printable(owner.name) + ")");
}

void tell_whose_node(const std::string& command, const NodeFlags& flags) {
  if (const auto owner = flags.url.empty() ? owner_of_usual_node() : std::nullopt) {
    (void)report(command, belongs_to(*owner), kDone);
  }
}

bool may_destroy(const std::string& command, const NodeFlags& flags) {
  const auto owner = flags.url.empty() ? owner_of_usual_node() : std::nullopt;
  if (!owner) { return true; }
  (void)report(command, belongs_to(*owner), kDone);
  if (platform::kTellsAccounts) { return true; }
  (void)report(
      command,
      std::string("nothing was changed; if you mean that node, add --node ") + kDefaultNode,
      kFailed);
  return false;
}

NodeHealth health_of(AskPlace place, const daemon::RunningNode& node) {
  const Result<NodeAddress> address = node_address({.url = node.url});
  return address ? fetch_health(place, *address) : NodeHealth();
}

std::vector<daemon::RunningNode> nodes_named(const std::string& name) {
  std::vector<daemon::RunningNode> nodes;
  look_around([&](AskPlace place) {
    nodes = nodes_here(place);
    std::erase_if(nodes, [&](const auto& node) { return health_of(place, node).name != name; });
  });
  return nodes;
}

}  // namespace murmur::cli
