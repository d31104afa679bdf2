#include "lending/model_relay.h"

#include <algorithm>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <boost/json/parse.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "lending/model_service.h"
#include "models/members/relay_call.h"
#include "net/asio.h"

namespace murmur::lending {
namespace {

namespace asio = boost::asio;

using PullSocket = asio::local::stream_protocol::socket;

constexpr std::size_t kRelayRequestBytesMax = 64U << 10U;
constexpr int kRelayAcceptsMax = 128;  // in a row
constexpr Duration kRelayPause = std::chrono::milliseconds(50);

/// The two ends of one relayed request.
struct Relayed {
  PullSocket pull;
  std::optional<BulkStream> member = {};
};

std::string members_lines(const std::vector<Member>& members) {
  std::string lines;
  for (const Member& member : members) {
    openai::JsonWriter json;
    json.begin_object().member("name", member.name).member("fingerprint", member.fingerprint);
    lines += json.end_object().take() + "\n";
  }
  return lines;
}

std::string error_line(const std::string& why) {
  return openai::JsonWriter().begin_object().member("error", why).end_object().take() + "\n";
}

/// Returns false if the pull has gone.
asio::awaitable<bool> write_to_pull(PullSocket& pull, std::string_view bytes) {
  const auto [ec, count] = co_await asio::async_write(pull, asio::buffer(bytes), net::kNoThrow);
  co_return !ec;
}

/// Ends the member's transfer when the pull closes its end, even if the member sends nothing.
asio::awaitable<void> watch_pull(std::shared_ptr<Relayed> ends) {
  char unexpected = 0;
  co_await ends->pull.async_read_some(asio::buffer(&unexpected, 1), net::kNoThrow);
  ends->member->end("the pull has ended");
}

asio::awaitable<void> pass_on(BulkNetwork& network, std::shared_ptr<Relayed> ends) {
  network.spawn(watch_pull(ends));
  for (bool is_open = true; is_open;) {
    const auto bytes = co_await ends->member->receive();
    if (!bytes || bytes->empty()) { break; }
    is_open = co_await write_to_pull(ends->pull, *bytes);
  }
  net::error_code ignored;
  ends->pull.close(ignored);
}

asio::awaitable<void> relay_request(BulkNetwork& network, PullSocket pull,
                                    std::vector<Member> members) {
  std::string line;
  const auto [ec, count] = co_await asio::async_read_until(
      pull, asio::dynamic_buffer(line, kRelayRequestBytesMax), '\n', net::kNoThrow);
  if (ec) { co_return; }
  openai::JsonReader reader(line, {});
  const openai::Field request = reader.root()["request"];
  const auto member =
      std::ranges::find(members, reader.root()["member"].text().value_or(""), &Member::fingerprint);
  std::string answer;
  if (!request.is_object()) {
    answer = members_lines(members);
  } else if (member == members.end()) {
    answer = error_line("it is no longer in the cluster");
  } else {
    boost::json::object fields = boost::json::parse(request.json()).as_object();
    auto called = network.call(*member, kModelService, std::move(fields));
    auto call = co_await std::move(called);
    if (call) {
      auto ends = std::make_shared<Relayed>(Relayed{std::move(pull), std::move(call->stream)});
      co_return co_await pass_on(network, std::move(ends));
    }
    answer = error_line(call.error().message);
  }
  co_await write_to_pull(pull, answer);
}

}  // namespace

ModelRelay::ModelRelay(const asio::any_io_executor& executor, BulkNetwork& network, Cluster cluster)
    : network_(network),
      cluster_(std::move(cluster)),
      acceptor_(executor),
      timer_(executor) {}

Result<void> ModelRelay::listen(const std::string& models_folder) {
  const auto address = models::relay_address(models_folder);
  if (!address) { return Error{"there is no folder around " + models_folder}; }
  const asio::local::stream_protocol::endpoint place(*address);
  net::error_code ec;
  acceptor_.open(place.protocol(), ec);
  if (!ec) { acceptor_.non_blocking(true, ec); }
  if (!ec) { acceptor_.bind(place, ec); }
  if (!ec) { acceptor_.listen(asio::socket_base::max_listen_connections, ec); }
  if (!ec) { return {}; }
  net::error_code ignored;
  acceptor_.close(ignored);
  return Error{"cannot listen on a Unix socket: " + ec.message()};
}

asio::awaitable<void> ModelRelay::run() {
  while (acceptor_.is_open()) {
    // The socket is opened only after the wait: a task of the node's thread must not hold one of
    // the network, which ends first.
    co_await acceptor_.async_wait(asio::socket_base::wait_read, net::kNoThrow);
    if (!cluster_.is_arriving() && accept_all()) { continue; }
    timer_.expires_after(kRelayPause);
    co_await timer_.async_wait(net::kNoThrow);
  }
}

bool ModelRelay::accept_all() {
  const std::vector<Member> members = cluster_.members();
  net::error_code ec;
  for (int count = 0; !ec && count < kRelayAcceptsMax; ++count) {
    PullSocket pull(network_.executor());
    acceptor_.accept(pull, ec);
    if (ec || !models::is_own_user(pull.native_handle())) { continue; }
    network_.spawn(relay_request(network_, std::move(pull), members));
  }
  return ec == asio::error::would_block;
}

}  // namespace murmur::lending
