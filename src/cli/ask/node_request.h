#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"
#include "net/http_client.h"

namespace murmur::cli {

/// The longest wait for an operation; the node itself gives up after two minutes.
inline constexpr Duration kOperationPatience = std::chrono::seconds(150);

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
[[nodiscard]] net::HttpRequest owner_post(const std::string& target);
/// The same with a body that has one field.
[[nodiscard]] net::HttpRequest owner_post(const std::string& target, std::string_view field,
                                          std::string_view value);

/// The same for a command that does nothing else. An error is the exit code, and was reported.
[[nodiscard]] Result<std::string, int> fetch_for(const std::string& command, const NodeFlags& flags,
                                                 net::HttpRequest request);

/// Prints why there is no answer, and what to do if there is no node. Returns the exit code.
[[nodiscard]] int report(const std::string& command, const AskFailure& failure);

}  // namespace murmur::cli
