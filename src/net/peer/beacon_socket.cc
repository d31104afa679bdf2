#include "net/peer/beacon_socket.h"

#include <string>
#include <utility>

#include "net/endpoint.h"
#include "net/own_networks.h"

namespace murmur::net {

struct BeaconSocket::Sockets {
  Sockets(const asio::any_io_executor& executor, OwnAddress own)
      : network(std::move(own)),
        in(executor),
        out(executor) {}

  OwnAddress network;
  asio::ip::udp::socket in;
  asio::ip::udp::socket out;
};

Result<BeaconSocket> BeaconSocket::open(const asio::any_io_executor& executor,
                                        const OwnAddress& network, OnDatagram on_datagram) {
  auto sockets = std::make_shared<Sockets>(executor, network);
  error_code ec = open_to_group(sockets->in, network);
  if (!ec) { ec = open_to_neighbours(sockets->out, network, 0); }
  if (ec) { return Error{"UDP port " + std::to_string(kPairingPort) + ": " + ec.message()}; }
  hear_datagrams(sockets, sockets->in,
                 [on_datagram = std::move(on_datagram)](std::string_view datagram,
                                                        const asio::ip::udp::endpoint& from) {
                   const auto sender = gossip_endpoint(from.address().to_string(), from.port());
                   if (sender) { on_datagram(datagram, *sender); }
                 });
  return BeaconSocket(std::move(sockets));
}

BeaconSocket::BeaconSocket(std::shared_ptr<Sockets> sockets) : sockets_(std::move(sockets)) {}
BeaconSocket::BeaconSocket(BeaconSocket&&) noexcept = default;
BeaconSocket::~BeaconSocket() {
  if (sockets_ != nullptr) { close_quietly(sockets_->in); }
}

const OwnAddress& BeaconSocket::network() const { return sockets_->network; }

void BeaconSocket::send(std::string_view datagram) {
  error_code ignored;  // datagrams may be lost anyway
  sockets_->out.send_to(asio::buffer(datagram), group_on(sockets_->network), 0, ignored);
}

}  // namespace murmur::net
