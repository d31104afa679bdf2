#include "daemon/cluster/cluster_search.h"

#include <utility>

#include "daemon/settings/data_folder.h"
#include "daemon/settings/start.h"
#include "net/asio.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/key_agreement.h"
#include "net/endpoint.h"

namespace murmur::daemon {
namespace {

/// Binds the digits to the key with which the node will sign. Shows the device's name for people,
/// unless its id may belong to another key: a member hands over only an id that its owner has seen.
pairing::Joiner joiner_for(const NodeConfig& config) {
  crypto::AgreementKey key = crypto::AgreementKey::generate();
  std::string nonce(crypto::random_key().bytes().substr(0, pairing::kPairingNonceBytes));
  std::string name = host_name();
  if (auto folder = DataFolder::open(config.cluster.data_folder)) {
    if (const Result<crypto::Identity> identity = folder->identity()) {
      nonce = pairing::nonce_for(key.public_key(), identity->public_key());
      const std::string fingerprint = crypto::fingerprint(identity->public_key());
      name = cluster_name(last_start_in(folder->path()).name, fingerprint);
      if (without_fingerprint(name, fingerprint) != name) {
        name = name_for_people(name, fingerprint, folder->display_name());
      }
    }
  }
  return {config.name.empty() ? name : config.name, std::move(key), std::move(nonce)};
}

}  // namespace

ClusterSearch::ClusterSearch(const boost::asio::any_io_executor& executor, const NodeConfig& config,
                             std::function<void()> on_news)
    : joiner_(joiner_for(config)),
      stays_here_(net::is_loopback(config.cluster.wanted_address)),
      on_news_(std::move(on_news)),
      timer_(executor) {
  call();
}

bool ClusterSearch::is_in_vain() const {
  return found().empty() && !lacks_network() &&
         net::steady_time() - began_at_ >= std::chrono::seconds(5);
}

void ClusterSearch::call() {
  // The networks that the machine has now: its Wi-Fi may come late.
  std::vector<net::OwnAddress> networks;
  if (!stays_here_) { networks = net::own_addresses(); }
  networks.push_back({.address = kLoopback});  // for a cluster on this machine only
  if (networks != networks_) {
    networks_ = std::move(networks);
    began_at_ = net::steady_time();
    caller_.emplace(timer_.get_executor(), networks_, [this](std::string_view datagram) {
      joiner_.hear(net::steady_time(), datagram);
      on_news_();
    });
  }
  for (const std::string& datagram : joiner_.call(net::steady_time())) { caller_->call(datagram); }
  timer_.expires_after(pairing::Joiner::kRepeatEvery);
  timer_.async_wait([this, alive = std::weak_ptr(alive_)](const boost::system::error_code& ec) {
    if (ec || alive.expired()) { return; }
    call();
    on_news_();
  });
}

}  // namespace murmur::daemon
