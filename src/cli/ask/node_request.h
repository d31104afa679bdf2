#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"
#include "daemon/process/running_nodes.h"
#include "net/http_client.h"
#include "platform/accounts.h"

namespace murmur::cli {

/// The longest wait for an operation; the node itself gives up after two minutes.
inline constexpr Duration kOperationPatience = std::chrono::seconds(150);

/// Runs the context for that long, or until a signal arrives.
void pause(AskPlace place, Duration time);

/// Does one exchange with a node, and runs the context until its end. A signal, or the end of the
/// output's reader, breaks it off.
[[nodiscard]] Result<net::HttpResponse> fetch(AskPlace place, net::HttpClient& client,
                                              net::HttpRequest request);
/// The same for an exchange of `client` that has not begun yet.
[[nodiscard]] Result<net::HttpResponse> run_exchange(
    AskPlace place, net::HttpClient& client,
    boost::asio::awaitable<Result<net::HttpResponse>> exchange);
/// The same for an answer in JSON.
[[nodiscard]] Result<std::string, AskFailure> fetch_json(AskPlace place, net::HttpClient& client,
                                                         net::HttpRequest request);
/// Returns a POST for an owner's operation. Its type is JSON, which the node requires.
[[nodiscard]] net::HttpRequest owner_post(const std::string& target, std::string body = "{}");
/// The same with a body that has one field.
[[nodiscard]] net::HttpRequest owner_post(const std::string& target, std::string_view field,
                                          std::string_view value);

/// The same for a command that does nothing else. An error is the exit code, and was reported.
[[nodiscard]] Result<std::string, int> fetch_for(const std::string& command, const NodeFlags& flags,
                                                 net::HttpRequest request);

/// Returns a line for each place where the answer to a deletion says that the text remains.
[[nodiscard]] std::string remains_in(std::string_view json);

/// Prints why there is no answer, and what to do if there is no node. Returns the exit code.
[[nodiscard]] int report(const std::string& command, const AskFailure& failure);

/// A node's answer at /health.
struct NodeHealth {
  /// "ok", "loading", "draining", "engine_lost" or "no_model"; empty: no answer.
  std::string status;
  std::string model;       ///< empty: unknown
  std::string name;        ///< the node's, as others see it; empty: unknown
  std::uint64_t jobs = 0;  ///< running and waiting
  std::uint64_t context_tokens = 0;  ///< 0: unknown
  std::string why_no_model = {};     ///< only with the status "no_model"
  bool model_is_coming = false;      ///< likewise: it is being chosen, downloaded or loaded
};
[[nodiscard]] NodeHealth fetch_health(AskPlace place, const NodeAddress& node);

/// Returns this user's nodes, without asking any of them.
[[nodiscard]] std::vector<daemon::RunningNode> own_nodes();
/// Returns this user's nodes, and the one at the default address, which may belong to another user
/// or the system: its `pid` is 0, and its data folder is unknown.
[[nodiscard]] std::vector<daemon::RunningNode> nodes_here(AskPlace place);
[[nodiscard]] std::vector<daemon::RunningNode> nodes_here();
/// Returns those with this name. Only a node knows its name, and it may be slow to tell.
[[nodiscard]] std::vector<daemon::RunningNode> nodes_named(const std::string& name);
/// Returns an empty status if the node does not answer.
[[nodiscard]] NodeHealth health_of(AskPlace place, const daemon::RunningNode& node);

/// Lists nodes with their models and addresses, for an error.
[[nodiscard]] std::string listed(const std::vector<daemon::RunningNode>& nodes);

/// Returns the node that a command means if it names none. Prefers this device's node in its
/// cluster (its data folder is `device_folder`), then other nodes in a cluster, then those that run
/// until they are stopped, and last those of `murmur run`. Among equals, the one at the default
/// address comes first; without that, the error lists them. Returns the default address if there
/// are no nodes.
[[nodiscard]] Result<daemon::RunningNode> choose_usual_node(std::vector<daemon::RunningNode> nodes,
                                                            const std::string& device_folder);

/// Looks for that node on this device.
[[nodiscard]] Result<daemon::RunningNode> find_usual_node();

/// Returns whose the node is that a command without --node comes upon; nothing if it is the user's.
[[nodiscard]] std::optional<platform::OtherAccount> owner_of_usual_node();
/// Returns "the node at URL belongs to ...".
[[nodiscard]] std::string belongs_to(const platform::OtherAccount& owner);
/// Says so if the command has come upon another account's node. Call it before storing there.
void tell_whose_node(const std::string& command, const NodeFlags& flags);
/// Does the same before what cannot be undone. Where that node cannot tell accounts apart, and so
/// would obey, reports a refusal and returns false.
[[nodiscard]] bool may_destroy(const std::string& command, const NodeFlags& flags);

}  // namespace murmur::cli
