#include "lending/relay.h"

#include <boost/asio/write.hpp>
#include <utility>
#include <vector>

#include "lending/frames.h"
#include "net/asio.h"
#include "platform/power.h"

namespace murmur::lending {
namespace asio = boost::asio;

namespace {

asio::awaitable<void> relay_out(std::shared_ptr<Relay> relay, std::function<void()> on_hangup) {
  std::vector<char> piece(4 * kDataBytesMax);
  while (!relay->stream.has_ended()) {
    const auto [ec, n] = co_await relay->socket.async_read_some(asio::buffer(piece), net::kNoThrow);
    if (ec) { break; }
    platform::has_worked = true;
    const Result<void> sent = co_await relay->stream.send({piece.data(), n});
    if (!sent) { break; }
  }
  if (!relay->stream.has_ended()) { on_hangup(); }
}

asio::awaitable<void> relay_in(std::shared_ptr<Relay> relay) {
  for (;;) {
    const Result<std::string_view> piece = co_await relay->stream.receive();
    if (!piece || piece->empty()) { co_return; }
    platform::has_worked = true;
    // After an error it drops the rest; relay_out() reports the hangup.
    co_await asio::async_write(relay->socket, asio::buffer(*piece), net::kNoThrow);
  }
}

}  // namespace

void start_relay(BulkNetwork& network, const std::shared_ptr<Relay>& relay,
                 std::function<void()> on_hangup) {
  network.spawn(relay_out(relay, std::move(on_hangup)));
  network.spawn(relay_in(relay));
}

}  // namespace murmur::lending
