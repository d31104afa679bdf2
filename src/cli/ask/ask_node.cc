#include "cli/ask/ask_node.h"

#include <boost/asio/co_spawn.hpp>
#include <chrono>
#include <exception>
#include <utility>

#include "base/text.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/node_request.h"
#include "cli/ask/question.h"
#include "cli/terminal/command_context.h"
#include "net/http_client.h"

namespace murmur::cli {
namespace {

using Clock = std::chrono::steady_clock;
using Response = Result<net::HttpResponse>;

// A node sends a sign of life every few seconds, even with a long queue.
constexpr Duration kNodeSilenceMax = std::chrono::seconds(60);

Result<Answer, AskFailure> conclude(const Response& response, AnswerReader& reader) {
  if (response && response->status != 200) {
    return AskFailure{.message = refusal_text(*response),
                      .status = response->status,
                      .code = error_member(response->body, "code")};
  }
  if (!response && !reader.began()) { return AskFailure{response.error().message, true}; }
  Result<Answer> answer = reader.finish();
  if (!answer) {
    return AskFailure{.message = answer.error().message, .code = reader.error_code()};
  }
  return std::move(*answer);
}

}  // namespace

std::string refusal_text(const net::HttpResponse& response) {
  if (trimmed(response.body).starts_with('<')) {
    return "a web page came back with status " + std::to_string(response.status) +
           "; is this a node's address? murmur ps lists the nodes on this device";
  }
  constexpr unsigned kUnauthorized = 401;
  // The node's own message is for programs: it names a header.
  if (response.status == kUnauthorized) {
    return "this node requires one of its keys: use --api-key-file FILE or MURMUR_API_KEY";
  }
  std::string message = error_message(response.body);
  if (response.body.find("\"context_length_exceeded\"") != std::string::npos) {
    message += "; --ctx N of murmur run, up or serve sets the context size";
  }
  if (!response.retry_after.empty()) {
    message += " (try again in " + response.retry_after + " s)";
  }
  return message;
}

Result<Answer, AskFailure> ask_node(AskPlace place, const NodeAddress& node,
                                    const Question& question, AnswerView& view) {
  const Clock::time_point asked_at = Clock::now();
  const auto elapsed = [asked_at] { return Duration(Clock::now() - asked_at); };
  AnswerReader reader(view, elapsed);
  net::HttpClient client = client_of(place.context, node, {.silence = kNodeSilenceMax});

  net::HttpClient::OnEvent on_event = [&](std::string_view data) {
    return reader.take(data) && !place.output.closed();
  };
  const Ticker ticker(place.context, kTickPeriod, [&] { view.on_tick(elapsed()); });
  const Response response = run_exchange(
      place, client, client.stream(with_key(chat_request(question), node), std::move(on_event)));
  view.on_end();
  return conclude(response, reader);
}

net::HttpClient ask_in_background(AskPlace place, const NodeAddress& node,
                                  const Question& question) {
  net::HttpClient client = client_of(place.context, node, {.silence = kNodeSilenceMax});
  net::HttpRequest request = with_key(chat_request(question), node);
  request.headers.emplace_back("Murmur-Unsent", "1");
  boost::asio::co_spawn(place.context,
                        client.stream(std::move(request), [](std::string_view) { return true; }),
                        [](const std::exception_ptr& escaped, const Response&) {
                          if (escaped) { std::rethrow_exception(escaped); }
                        });
  return client;
}

}  // namespace murmur::cli
