#include "daemon/cluster/join_requests.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/say.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace {

using net::steady_time;

std::uint64_t period_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(now / pairing::Admitter::kPeriod);
}

}  // namespace

JoinRequests::JoinRequests(boost::asio::any_io_executor executor, std::function<std::string()> name,
                           std::function<gossip::JoinToken()> token)
    : executor_(std::move(executor)),
      token_(std::move(token)),
      admitter_(std::move(name), nonces_) {}

void JoinRequests::listen(const std::vector<net::OwnAddress>& networks) {
  listeners_.clear();
  for (const net::OwnAddress& network : networks) {
    auto opened = net::PairingListener::open(
        executor_, network, [this](std::string_view datagram) { return answer(datagram); });
    if (opened) {
      listeners_.push_back(*std::move(opened));
    } else {
      spdlog::debug("devices at {} can join only with a token: {}", network.address,
                    opened.error().message);
    }
  }
}

std::optional<std::string> JoinRequests::answer(std::string_view datagram) {
  auto reply = admitter_.hear(steady_time(), period_now(), datagram, token_());
  announce_new();
  return reply;
}

void JoinRequests::announce_new() {
  std::vector<pairing::JoinRequest> now = waiting();
  for (const pairing::JoinRequest& request : now) {
    if (std::ranges::find(announced_, request) != announced_.end()) { continue; }
    // The name comes last, because the device chooses it.
    spdlog::info("a device shows the digits {} and wants to join; murmur admit {} lets it in: {}",
                 request.digits, request.digits, request.name);
  }
  announced_ = std::move(now);
}

std::vector<pairing::JoinRequest> JoinRequests::waiting() const {
  return admitter_.requests(steady_time());
}

Result<pairing::Reveal> JoinRequests::admit(std::string_view digits,
                                            const membership::NameBook& names) {
  std::string plain(digits);
  std::erase(plain, ' ');
  const Instant now = steady_time();
  const pairing::Reveal* const device = admitter_.reveal_of(now, plain);
  if (device == nullptr) { return admitter_.admit(now, plain).error(); }
  const auto loses_name = [device](const auto& holder) {
    return pairing::clear_name(holder.first) == device->name &&
           !pairing::may_sign_with(*device, holder.second.key);
  };
  if (std::ranges::any_of(names.holders(), loses_name) &&
      std::exchange(warned_, device->nonce) != device->nonce) {
    return Error{say("name_is_taken", device->name)};
  }
  if (const auto admitted = admitter_.admit(now, plain); !admitted) { return admitted.error(); }
  spdlog::info("{} may join the cluster", device->name);
  return *device;
}

}  // namespace murmur::daemon
