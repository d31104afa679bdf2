#include "net/peer/pairing_sockets.h"

#include <boost/asio/ip/udp.hpp>
#include <utility>
#include <vector>

#include "net/asio.h"
#include "net/own_networks.h"

// Firewalls take an answer to a multicast for a stranger's datagram, so both sides send from the
// port that their owners can open, if it is free.
namespace murmur::net {

using asio::ip::udp;

struct PairingListener::Sockets {
  explicit Sockets(const asio::any_io_executor& executor) : calls(executor), answers(executor) {}

  udp::socket calls;
  udp::socket answers;
  OnCall on_call;
};

Result<PairingListener> PairingListener::open(const asio::any_io_executor& executor,
                                              const OwnAddress& network, OnCall on_call) {
  auto sockets = std::make_shared<Sockets>(executor);
  error_code ec = open_to_group(sockets->calls, network);
  if (!ec) { ec = open_to_neighbours(sockets->answers, network, kPairingPort); }
  if (ec) { return Error{"UDP port " + std::to_string(kPairingPort) + ": " + ec.message()}; }
  sockets->on_call = std::move(on_call);
  Sockets* const raw = sockets.get();
  const auto take = [raw](std::string_view datagram, const udp::endpoint& from) {
    const auto answer = raw->on_call(datagram);
    error_code ignored;  // datagrams may be lost anyway
    if (answer) { raw->answers.send_to(asio::buffer(*answer), from, 0, ignored); }
  };
  hear_datagrams(sockets, sockets->calls, take);
  return PairingListener(std::move(sockets));
}

PairingListener::PairingListener(std::shared_ptr<Sockets> sockets) : sockets_(std::move(sockets)) {}
PairingListener::PairingListener(PairingListener&&) noexcept = default;

PairingListener::~PairingListener() {
  if (sockets_ == nullptr) { return; }
  close_quietly(sockets_->calls);
  close_quietly(sockets_->answers);
}

struct PairingCaller::Sockets {
  std::vector<std::pair<udp::socket, udp::endpoint>> to_groups;
  OnAnswer on_answer;
};

PairingCaller::PairingCaller(const asio::any_io_executor& executor,
                             std::span<const OwnAddress> networks, OnAnswer on_answer)
    : sockets_(std::make_shared<Sockets>()) {
  for (const OwnAddress& network : networks) {
    udp::socket socket(executor);
    if (open_to_neighbours(socket, network, kPairingPort)) { continue; }
    sockets_->to_groups.emplace_back(std::move(socket), group_on(network));
  }
  sockets_->on_answer = std::move(on_answer);
  const auto take = [raw = sockets_.get()](std::string_view datagram, const udp::endpoint&) {
    raw->on_answer(datagram);
  };
  for (auto& [socket, group] : sockets_->to_groups) { hear_datagrams(sockets_, socket, take); }
}

PairingCaller::PairingCaller(PairingCaller&&) noexcept = default;
PairingCaller::~PairingCaller() {
  if (sockets_ == nullptr) { return; }
  for (auto& [socket, group] : sockets_->to_groups) { close_quietly(socket); }
}

void PairingCaller::call(std::string_view datagram) {
  for (auto& [socket, group] : sockets_->to_groups) {
    error_code ignored;  // datagrams may be lost anyway
    socket.send_to(asio::buffer(datagram), group, 0, ignored);
  }
}

}  // namespace murmur::net
