#include "lending/engine_exchange.h"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <utility>

#include "lending/relay.h"
#include "platform/sockets.h"

namespace murmur::lending {

namespace asio = boost::asio;

struct EngineExchange::State {
  using Ptr = std::shared_ptr<State>;
  static constexpr std::size_t kTicketBytesMax = 1024;

  BulkNetwork* network;
  std::string service;
  OnCall on_call;
  std::map<std::string, Member> members = {};
  std::map<std::string, std::weak_ptr<Relay>> calls = {};
  std::uint64_t calls_ever = 0;
  std::weak_ptr<platform::StreamAcceptor> acceptor = {};

  static asio::awaitable<void> take_call(Ptr self, BulkStream stream) {
    stream.answer({});
    const auto relay = std::make_shared<Relay>(
        Relay{std::move(stream), net::StreamSocket(self->network->executor())});
    const std::string ticket = "#" + std::to_string(++self->calls_ever);
    self->calls[ticket] = relay;
    self->on_call(ticket, relay->stream.peer_name());
    co_await relay->stream.ended();
    self->calls.erase(ticket);
  }

  static asio::awaitable<void> put_through(Ptr self, net::StreamSocket engine) {
    std::string ticket;
    for (char next = 0; ticket.size() < kTicketBytesMax; ticket += next) {
      const auto [ec, n] = co_await engine.async_read_some(asio::buffer(&next, 1), net::kNoThrow);
      if (ec) { co_return; }
      if (next == '\n') { break; }
    }
    std::shared_ptr<Relay> relay;
    if (self->members.contains(ticket)) {
      auto calling = self->network->call(self->members.at(ticket), self->service, {});
      auto call = co_await std::move(calling);
      if (!call) { co_return; }
      relay = std::make_shared<Relay>(
          Relay{std::move(call->stream), net::StreamSocket(self->network->executor())});
    } else if (self->calls.contains(ticket)) {
      relay = self->calls.at(ticket).lock();
    }
    if (!relay || relay->socket.is_open()) { co_return; }
    relay->socket = std::move(engine);
    start_relay(*self->network, relay, [relay] { relay->stream.end(); });
    co_await relay->stream.ended();
    net::error_code ignored;
    relay->socket.close(ignored);
  }

  static asio::awaitable<void> accept_engines(Ptr self, std::string place) {
    const auto acceptor = std::make_shared<platform::StreamAcceptor>(self->network->executor());
    if (platform::listen_local(*acceptor, place)) { co_return; }
    self->acceptor = acceptor;
    while (acceptor->is_open()) {
      auto [ec, engine] = co_await acceptor->async_accept(net::kNoThrow);
      if (ec && acceptor->is_open()) {  // for example, no descriptor is free
        asio::steady_timer pause(self->network->executor(), std::chrono::seconds(1));
        co_await pause.async_wait(net::kNoThrow);
      } else if (!ec && platform::is_own_user(static_cast<int>(engine.native_handle()))) {
        self->network->spawn(put_through(self, std::move(engine)));
      }
    }
  }
};

EngineExchange::EngineExchange(BulkNetwork& network, std::string service, std::string place,
                               OnCall on_call)
    : network_(network),
      state_(std::make_shared<State>(State{&network, service, std::move(on_call)})) {
  network.spawn(State::accept_engines(state_, std::move(place)));
  network.serve(std::move(service),
                [state = state_](BulkStream stream, const boost::json::object&) {
                  return State::take_call(state, std::move(stream));
                });
}

EngineExchange::~EngineExchange() {
  asio::post(network_.executor(), [state = state_] {
    net::error_code ignored;
    if (const auto acceptor = state->acceptor.lock()) { acceptor->close(ignored); }
  });
}

void EngineExchange::allow(std::map<std::string, Member> members) {
  asio::post(network_.executor(),
             [state = state_, members = std::move(members)] { state->members = members; });
}

void EngineExchange::end_call(std::string ticket) {
  asio::post(network_.executor(), [state = state_, ticket = std::move(ticket)] {
    if (!state->calls.contains(ticket)) { return; }
    if (const auto relay = state->calls.at(ticket).lock()) { relay->stream.end(); }
  });
}

}  // namespace murmur::lending
