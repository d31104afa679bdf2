#include "cli/ask/node_request.h"

#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <optional>
#include <utility>

#include "api/json/json_writer.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"

namespace murmur::cli {
namespace {

using Response = Result<net::HttpResponse>;

Result<std::string, AskFailure> conclude(const Response& response) {
  if (!response) { return AskFailure{response.error().message, true}; }
  if (response->status != 200) { return AskFailure{refusal_text(*response)}; }
  return Result<std::string, AskFailure>(boost::system::in_place_value, response->body);
}

}  // namespace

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
  return conclude(fetch(place, client, std::move(request)));
}

net::HttpRequest owner_post(const std::string& target) {
  return {.method = "POST", .target = target, .headers = {}, .body = "{}"};
}

net::HttpRequest owner_post(const std::string& target, std::string_view field,
                            std::string_view value) {
  net::HttpRequest request = owner_post(target);
  openai::JsonWriter body;
  body.begin_object().key(field).value(value).end_object();
  request.body = body.take();
  return request;
}

Result<std::string, int> fetch_for(const std::string& command, const NodeFlags& flags,
                                   net::HttpRequest request) {
  const Result<NodeAddress> node = node_address(flags);
  if (!node) { return report(command, node.error().message, kUsage); }
  boost::asio::io_context context;
  const Interrupt interrupt(context);
  const Output output(STDOUT_FILENO);
  net::HttpClient client = client_of(context, *node, {.silence = kOperationPatience});
  Result<std::string, AskFailure> json =
      fetch_json({context, interrupt, output}, client, with_key(std::move(request), *node));
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (!json) { return report(command, json.error()); }
  return *std::move(json);
}

int report(const std::string& command, const AskFailure& failure) {
  if (!failure.unreachable) { return report(command, failure.message, kFailed); }
  return report(command,
                "no node answers: " + failure.message +
                    "; start one with murmur up, or name another with --node URL",
                kFailed);
}

}  // namespace murmur::cli
