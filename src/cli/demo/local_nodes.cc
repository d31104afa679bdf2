#include "cli/demo/local_nodes.h"

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/overloaded.h"
#include "cli/ask/node_request.h"
#include "cli/models/find_model.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "cluster/gossip/join_token.h"
#include "engine/core_use.h"
#include "engine/device_facts.h"
#include "engine/launch.h"
#include "net/crypto/aes_gcm.h"
#include "net/endpoint.h"
#include "platform/files.h"
#include "platform/machine.h"
#include "platform/process.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {

/// Returns another port below those that a system hands out by itself.
static std::uint16_t next_quiet_port() {
  static unsigned next = static_cast<unsigned>(platform::own_process_id()) * 16;
  return static_cast<std::uint16_t>(20'000 + (next++ % 12'000));
}

Result<PortReservation> PortReservation::make() {
  using boost::asio::ip::tcp;
  struct Held {
    boost::asio::io_context context;
    tcp::acceptor socket{context};
  };
  const auto held = std::make_shared<Held>();
  boost::system::error_code ec;
  constexpr bool kCanHold = platform::kSystem == platform::System::Linux;
  for (int tries = 0; tries < 100; ++tries) {
    const std::uint16_t port = kCanHold ? 0 : next_quiet_port();
    ec = platform::bind_listener(held->socket, {boost::asio::ip::address_v4::loopback(), port});
    if (!ec) { break; }
  }
  if (ec) { return Error{"no free port: " + ec.message()}; }
  PortReservation reservation;
  reservation.port_ = held->socket.local_endpoint().port();
  if (kCanHold) { reservation.socket_ = held; }
  return reservation;
}

namespace {

std::string node_name(std::size_t index) { return "node-" + std::to_string(index + 1); }

std::string local_url(std::uint16_t port) { return "http://127.0.0.1:" + std::to_string(port); }

std::string token_file(const std::string& folder) { return folder + "/token"; }

void name_peers(const NamedPeers& peers, std::size_t self, std::vector<std::string>& arguments) {
  for (std::size_t other = 0; other < peers.ports.size(); ++other) {
    if (other == self) { continue; }
    arguments.insert(arguments.end(),
                     {"--peer", node_name(other) + "=" + local_url(peers.ports[other])});
  }
}

void place_in_cluster(const GossipPlace& place, std::vector<std::string>& arguments) {
  arguments.insert(arguments.end(), {"--token-file", place.token_file, "--data", place.data_folder,
                                     "--gossip", "127.0.0.1:" + std::to_string(place.port),
                                     "--peer-port", "0", "--profile", "local"});
}

using Clock = std::chrono::steady_clock;

constexpr Duration kStartMax = std::chrono::minutes(10);  // for a large model on a slow disk
constexpr Duration kEndGrace = std::chrono::seconds(3);
constexpr Duration kMeetMax = std::chrono::seconds(30);
constexpr Duration kLookAgain = std::chrono::milliseconds(20);

bool knows_all(const std::string& json, std::size_t nodes) {
  const auto view = http::read_cluster(json);
  return view && std::count_if(view->members.begin(), view->members.end(), [](const auto& member) {
                   return member.state == "alive" && !member.model.empty();
                 }) == static_cast<std::ptrdiff_t>(nodes);
}

/// Adds the size of the prompt cache. Each engine would take its part of all free memory, so it
/// gets the size that it would choose on a machine with only its share.
std::vector<std::string> with_cache_share(std::vector<std::string> arguments,
                                          const LocalNodesPlan& plan, std::size_t index,
                                          std::optional<std::uint64_t> free_bytes) {
  const std::string flag = "--prompt-cache-mb";
  const auto is_flag = [&](const std::string& word) { return word.starts_with(flag); };
  if (plan.scripted || !free_bytes || std::ranges::any_of(arguments, is_flag)) { return arguments; }
  std::error_code error;
  const auto bytes = std::filesystem::file_size(plan.sources[index % plan.sources.size()], error);
  engine::GgufSummary model;
  model.bytes = error ? 0 : bytes;
  const std::uint32_t mib = engine::prompt_cache_mib({}, model, *free_bytes / plan.nodes);
  arguments.insert(arguments.end(), {flag, std::to_string(mib)});
  return arguments;
}

}  // namespace

std::vector<std::string> node_arguments(const LocalNodesPlan& plan, std::size_t index,
                                        std::uint16_t port, const Acquainted& how) {
  const bool gossips = std::holds_alternative<GossipPlace>(how);
  std::vector<std::string> arguments{gossips ? "join" : "serve",
                                     "--name",
                                     node_name(index),
                                     "--host",
                                     "127.0.0.1",
                                     "--port",
                                     std::to_string(port),
                                     "--threads",
                                     std::to_string(plan.threads),
                                     "--log-level",
                                     "warn",
                                     "--temporary-store",
                                     plan.scripted ? "--script" : "--model",
                                     plan.sources[index % plan.sources.size()]};
  if (plan.seed) {
    arguments.insert(arguments.end(),
                     {"--seed", std::to_string(std::uint64_t{*plan.seed} + index)});
  }
  // Otherwise all of them would measure the same GPU at once and then compete for its memory.
  if (!plan.scripted) { arguments.insert(arguments.end(), {"--gpu", "off"}); }
  // On a busy machine any shorter limit could leave out a proposal.
  if (plan.repeatable) { arguments.insert(arguments.end(), {"--layer-deadline", "86400"}); }
  // The exam would disturb measurements, and make answers depend on how far it has come.
  if (plan.repeatable || !gossips) { arguments.emplace_back("--no-exam"); }
  if (plan.repeatable && !plan.scripted) {
    arguments.insert(arguments.end(),
                     {"--engine-arg", "--no-cache-prompt", "--engine-arg", "--fixed-threads"});
  }
  arguments.insert(arguments.end(), plan.flags.begin(), plan.flags.end());
  std::visit(Overloaded{[&](const NamedPeers& peers) { name_peers(peers, index, arguments); },
                        [&](const GossipPlace& place) { place_in_cluster(place, arguments); }},
             how);
  return arguments;
}

LocalNodes::~LocalNodes() {
  nodes_.clear();  // the processes must end before their folder is deleted
}

Result<void> LocalNodes::found_cluster() {
  auto folder = ScratchFolder::make();
  if (!folder) { return folder.error(); }
  folder_ = *std::move(folder);
  auto reservation = PortReservation::make();
  if (!reservation) { return reservation.error(); }
  gossip_port_ = *std::move(reservation);
  const auto seed = net::gossip_endpoint("127.0.0.1", gossip_port_->port());
  const gossip::JoinToken token{crypto::random_key(), {*seed}};
  return write_private_file(token_file(folder_->path()), to_text(token) + "\n");
}

Acquainted LocalNodes::acquainted(const LocalNodesPlan& plan, std::size_t index) const {
  if (plan.gossips) {
    return GossipPlace{.token_file = token_file(folder_->path()),
                       .data_folder = folder_->path() + "/" + node_name(index),
                       .port = index == 0 ? gossip_port_->port() : std::uint16_t{0}};
  }
  NamedPeers peers;
  for (const Node& node : nodes_) { peers.ports.push_back(node.port); }
  return peers;
}

Result<std::unique_ptr<LocalNodes>> LocalNodes::start(boost::asio::io_context& context,
                                                      const LocalNodesPlan& plan) {
  std::unique_ptr<LocalNodes> nodes(new LocalNodes);
  if (const Result<void> launched = nodes->launch(context, plan); !launched) {
    return launched.error();
  }
  return nodes;
}

Result<void> LocalNodes::launch(boost::asio::io_context& context, const LocalNodesPlan& plan) {
  if (plan.gossips) {
    if (const auto founded = found_cluster(); !founded) { return founded; }
  }
  for (std::size_t i = 0; i < plan.nodes; ++i) {
    Result<PortReservation> reservation = PortReservation::make();
    if (!reservation) { return reservation.error(); }
    Node& node = nodes_.emplace_back();
    node.port = reservation->port();
    node.reservation = std::move(*reservation);
  }
  const std::optional<std::uint64_t> free_bytes = platform::free_memory_bytes();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const engine::ChildCommand command{
        .program = plan.program,
        .arguments = with_cache_share(node_arguments(plan, i, nodes_[i].port, acquainted(plan, i)),
                                      plan, i, free_bytes),
        .niceness = 0,
        .dropped_environment = "MURMUR_"};
    auto process = engine::ChildProcess::start(
        context.get_executor(), command,
        {[this, i](const std::string& line) { on_line(i, line); },
         [this, i](const engine::ChildExit& exit) { on_exit(i, exit); }});
    if (!process) { return process.error(); }
    nodes_[i].process = std::move(*process);
  }
  return {};
}

void LocalNodes::on_line(std::size_t index, const std::string& line) {
  Node& node = nodes_[index];
  node.last_words = line;
  if (line.starts_with("listening on ")) {
    node.ready = true;
    node.reservation.reset();
    if (index == 0) { gossip_port_.reset(); }
  }
}

void LocalNodes::on_exit(std::size_t index, const engine::ChildExit& exit) {
  const Node& node = nodes_[index];
  if (ending_ || node.ready || !failure_.empty()) { return; }
  std::string why = node.last_words.empty() ? engine::to_string(exit) : node.last_words;
  if (constexpr std::string_view kPrefix = "murmur: "; why.starts_with(kPrefix)) {
    why.erase(0, kPrefix.size());
  }
  failure_ = node_name(index) + " could not start: " + why;
}

std::size_t LocalNodes::ready() const {
  return static_cast<std::size_t>(std::ranges::count(nodes_, true, &Node::ready));
}

net::Endpoint LocalNodes::endpoint(std::size_t index) const {
  return {.host = "127.0.0.1", .port = nodes_.at(index).port};
}

void LocalNodes::terminate(Duration grace) {
  ending_ = true;
  for (Node& node : nodes_) {
    if (node.process) { node.process->terminate(grace); }
  }
}

void LocalNodes::kill() {
  ending_ = true;
  for (Node& node : nodes_) {
    if (node.process) { node.process->kill(); }
  }
}

bool LocalNodes::any_running() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const Node& node) { return node.process && node.process->running(); });
}

Result<LocalNodesPlan> plan_local_nodes(std::uint32_t nodes, const std::vector<std::string>& models,
                                        const std::vector<std::string>& scripts) {
  const std::filesystem::path program = platform::own_program();
  LocalNodesPlan plan;
  plan.program = program.string();
  plan.nodes = nodes;
  plan.scripted = !scripts.empty();
  plan.sources = plan.scripted ? scripts : models;
  plan.threads = std::max(1U, engine::CoreUse().cores() / nodes);
  if (!plan.scripted) {
    for (std::string& source : plan.sources) {
      auto file = model_file(source, "");
      if (!file) { return file.error(); }
      source = *std::move(file);
    }
  }
  if (plan.sources.empty()) {
    auto found = find_models(program.parent_path());
    if (!found) { return found.error(); }
    plan.sources = *std::move(found);
  }
  return plan;
}

Result<void> wait_until_ready(CommandContext& command, const LocalNodes& nodes) {
  const Clock::time_point began = Clock::now();
  const auto elapsed = [began] { return Duration(Clock::now() - began); };
  const std::string what = "starting " + std::to_string(nodes.size()) + " nodes";
  const bool moves = command.errors.is_terminal();
  LiveBlock block;
  if (!moves) { command.errors.write(what + "\n"); }
  const Ticker ticker(command.context, kTickPeriod, [&] {
    if (!moves) { return; }
    command.errors.write(
        block.draw({spinner_frame(to_seconds(elapsed())) + " " + what + ": " +
                    std::to_string(nodes.ready()) + " ready, " + seconds_text(elapsed())}));
  });
  while (nodes.ready() < nodes.size() && nodes.failure().empty() && !command.broken_off() &&
         elapsed() < kStartMax) {
    command.context.run_one();
  }
  command.errors.write(block.erase());
  if (!nodes.failure().empty()) { return Error{nodes.failure()}; }
  if (command.broken_off()) { return Error{"interrupted"}; }
  if (nodes.ready() < nodes.size()) { return Error{"the nodes did not start in time"}; }
  command.errors.write(std::to_string(nodes.size()) + " nodes are ready after " +
                       seconds_text(elapsed()) + "\n");
  return {};
}

Result<void> wait_until_met(CommandContext& command, const LocalNodes& nodes) {
  const Clock::time_point began = Clock::now();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    net::HttpClient client(command.context.get_executor(), nodes.endpoint(i));
    for (bool met = false; !met;) {
      const auto json =
          fetch_json(command.place(), client, {.method = "GET", .target = "/murmur/peers"});
      if (command.broken_off()) { return Error{"interrupted"}; }
      if (!json) { return Error{json.error().message}; }
      met = knows_all(*json, nodes.size());
      if (!met && Clock::now() - began > kMeetMax) {
        return Error{"the nodes did not find each other in time"};
      }
      if (!met) { pause(command.place(), kLookAgain); }
    }
  }
  return {};
}

void end_nodes(CommandContext& command, LocalNodes& nodes) {
  command.interrupt.on_signal([&nodes](int count) {
    if (count > 1) { nodes.kill(); }
  });
  nodes.terminate(kEndGrace);
  while (nodes.any_running()) { command.context.run_one(); }
  command.interrupt.on_signal({});
}

}  // namespace murmur::cli
