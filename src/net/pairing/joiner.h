#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "cluster/gossip/join_token.h"
#include "net/crypto/key_agreement.h"
#include "net/pairing/messages.h"

namespace murmur::pairing {

/// A cluster that has answered a joining device.
struct FoundCluster {
  std::string digits;
  std::vector<std::string> members;  ///< the names of those that answered; at most kMembersMax
  std::optional<gossip::JoinToken> token;  ///< set once a person has admitted the device there

  static constexpr std::size_t kMembersMax = 8;
};

/// The joining device's part of the pairing protocol. It takes datagrams and returns datagrams, and
/// has neither socket nor clock. One thread.
class Joiner {
 public:
  static constexpr Duration kRepeatEvery = std::chrono::seconds(1);
  /// How long to wait for other clusters after the first has answered. No later one can take part,
  /// because it would know what the device has revealed, and could choose its digits.
  static constexpr Duration kCollectFor = std::chrono::milliseconds(1500);
  static constexpr std::size_t kClustersMax = 4;

  /// `name` is the device's. `nonce` is random, with kPairingNonceBytes.
  Joiner(const std::string& name, crypto::AgreementKey key, std::string nonce);

  /// Returns the datagrams to send to all members now, and then every kRepeatEvery.
  [[nodiscard]] std::vector<std::string> call(Instant now);
  /// Returns the device's name as others show it.
  [[nodiscard]] const std::string& name() const { return reveal_.name; }
  void hear(Instant now, std::string_view datagram);

  /// Returns the clusters that can admit this device; none until kCollectFor has passed. Their
  /// order does not change.
  [[nodiscard]] std::span<const FoundCluster> found() const {
    return revealed_ ? std::span(found_) : std::span<const FoundCluster>();
  }

 private:
  void take(const Offer& offer);
  void take(const Admitted& admitted);

  crypto::AgreementKey key_;
  Reveal reveal_;
  std::string commitment_;
  std::vector<Offer> offers_;        // one for each cluster
  std::vector<FoundCluster> found_;  // in the same order
  Instant reveal_at_ = Instant::never();
  bool revealed_ = false;
};

}  // namespace murmur::pairing
