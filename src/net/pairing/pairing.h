#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cluster/gossip/join_token.h"
#include "cluster/gossip/keyring.h"
#include "net/crypto/key_agreement.h"
#include "net/pairing/messages.h"

namespace murmur::pairing {

/// A device that wants to join, as a member shows it to its owner.
struct JoinRequest {
  std::string name;    ///< as the device says
  std::string digits;  ///< the device shows the same ones, unless somebody is between the two

  friend bool operator==(const JoinRequest&, const JoinRequest&) = default;
};

/// A member's part of the pairing protocol. It takes datagrams and returns datagrams, and has
/// neither socket nor clock. One thread.
///
/// All members of a cluster derive their answer from the cluster's key, so that all show the same
/// digits, and any of them can admit the device.
class Admitter {
 public:
  /// An attacker who breaks off before his device is shown gets one guess at the digits for each
  /// device that is answered. So a member remembers devices for a while, and answers only a few.
  static constexpr std::size_t kDevicesMax = 5;
  static constexpr Duration kRememberFor = std::chrono::seconds(150);
  /// How long a device is shown after its last datagram.
  static constexpr Duration kShowFor = std::chrono::seconds(5);
  /// Answers change with this period, so that guesses cannot be collected for longer.
  static constexpr std::chrono::minutes kPeriod{10};

  /// `name` returns what a new device shows of this member. `nonces` must outlive it.
  Admitter(std::function<std::string()> name, gossip::NonceSource& nonces);

  /// Returns the datagram to answer with, if any. `token` is what an admitted device gets; it must
  /// hold the cluster's primary key. `period` counts the periods since 1970, equally for all
  /// members.
  [[nodiscard]] std::optional<std::string> hear(Instant now, std::uint64_t period,
                                                std::string_view datagram,
                                                const gossip::JoinToken& token);

  /// Returns the devices that wait for a person's decision.
  [[nodiscard]] std::vector<JoinRequest> requests(Instant now) const;
  /// Returns what the one device that waits with these digits has revealed, or null.
  [[nodiscard]] const Reveal* reveal_of(Instant now, std::string_view digits) const;
  /// Admits the device that shows these digits: it gets the token at its next datagram. The error
  /// is for the person.
  [[nodiscard]] Result<JoinRequest> admit(Instant now, std::string_view digits);

 private:
  /// Everything about a device is computed once, however often it repeats itself.
  struct Device {
    std::string commitment;
    Instant heard_at;
    crypto::AgreementKey key;  // the cluster's, for this device
    Offer offer;
    std::optional<JoinRequest> request = std::nullopt;  // once it has revealed itself
    bool admitted = false;
    std::string token = {};  // the datagram with it, once the device is admitted
    Reveal reveal = {};
  };

  [[nodiscard]] Device* find(std::string_view commitment);
  /// Returns null if too many devices are unknown.
  [[nodiscard]] Device* add(const std::string& commitment, std::uint64_t period,
                            const gossip::Key& cluster);
  [[nodiscard]] std::string token_for(const Device& device, const Reveal& reveal,
                                      const gossip::JoinToken& token);
  [[nodiscard]] static bool waits(Instant now, const Device& device);

  std::function<std::string()> name_;
  gossip::NonceSource& nonces_;
  std::vector<Device> devices_;
};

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

  /// `name` is the device's. `nonce` is from nonce_for(), or random with kPairingNonceBytes.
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
