#include "net/pairing/pairing.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "base/overloaded.h"
#include "base/say.h"
#include "cluster/gossip/keyring.h"
#include "net/crypto/aes_gcm.h"
#include "net/pairing/messages.h"

namespace murmur::pairing {
namespace {

/// Returns the salt for what the cluster derives from its key for one device.
std::string salt_for(const std::string& commitment, std::uint64_t period) {
  std::string salt = commitment;
  append_big_endian(period, sizeof period, salt);
  return salt;
}

crypto::AgreementKey key_for(const std::string& salt, const gossip::Key& cluster) {
  std::string secret =
      crypto::derived(cluster.bytes(), salt, "murmur pairing key", crypto::kAgreementKeyBytes);
  crypto::AgreementKey key = crypto::AgreementKey::from_secret(secret);
  crypto::wipe(secret);
  return key;
}

}  // namespace

Admitter::Admitter(std::function<std::string()> name, gossip::NonceSource& nonces)
    : name_(std::move(name)),
      nonces_(nonces) {}

std::optional<std::string> Admitter::hear(Instant now, std::uint64_t period,
                                          std::string_view datagram,
                                          const gossip::JoinToken& token) {
  std::erase_if(devices_, [&](const Device& it) { return now - it.heard_at > kRememberFor; });
  const auto message = parse_datagram(datagram);
  if (!message) { return std::nullopt; }
  if (const auto* hello = std::get_if<Hello>(&*message)) {
    Device* device = find(hello->commitment);
    if (device == nullptr) { device = add(hello->commitment, period, token.key); }
    if (device == nullptr) { return std::nullopt; }
    device->heard_at = now;
    return to_datagram(device->offer);
  }
  const auto* const reveal = std::get_if<Reveal>(&*message);
  Device* const device = reveal == nullptr ? nullptr : find(commitment_to(*reveal));
  if (device == nullptr) { return std::nullopt; }
  device->heard_at = now;
  if (!device->request) {
    device->request = JoinRequest{reveal->name, digits_of(device->offer, *reveal)};
    device->reveal = *reveal;
  }
  if (!device->admitted) { return std::nullopt; }
  if (device->token.empty()) { device->token = token_for(*device, *reveal, token); }
  return device->token;
}

Admitter::Device* Admitter::find(std::string_view commitment) {
  const auto known = std::ranges::find(devices_, commitment, &Device::commitment);
  return known == devices_.end() ? nullptr : &*known;
}

Admitter::Device* Admitter::add(const std::string& commitment, std::uint64_t period,
                                const gossip::Key& cluster) {
  // Admitted devices do not count: a person has compared their digits.
  const auto unknown = std::ranges::count(devices_, false, &Device::admitted);
  if (static_cast<std::size_t>(unknown) >= kDevicesMax) { return nullptr; }
  const std::string salt = salt_for(commitment, period);
  crypto::AgreementKey key = key_for(salt, cluster);
  Offer offer{commitment, key.public_key(),
              crypto::derived(cluster.bytes(), salt, "murmur pairing nonce", kPairingNonceBytes),
              clear_name(name_())};
  devices_.push_back({commitment, Instant(), std::move(key), std::move(offer)});
  return &devices_.back();
}

std::string Admitter::token_for(const Device& device, const Reveal& reveal,
                                const gossip::JoinToken& token) {
  const auto ring = token_key(device.offer, reveal, device.key, reveal.public_key);
  if (!ring) { return {}; }
  crypto::AesGcm aead;
  Admitted admitted{device.commitment, {}};
  std::string text = to_text(token);
  seal_datagram(*ring, aead, nonces_, text, admitted.sealed_token);
  crypto::wipe(text);
  return to_datagram(admitted);
}

bool Admitter::waits(Instant now, const Device& device) {
  return device.request && !device.admitted && now - device.heard_at <= kShowFor;
}

std::vector<JoinRequest> Admitter::requests(Instant now) const {
  std::vector<JoinRequest> waiting;
  for (const Device& device : devices_) {
    if (waits(now, device)) { waiting.push_back(*device.request); }
  }
  return waiting;
}

const Reveal* Admitter::reveal_of(Instant now, std::string_view digits) const {
  const auto shows_them = [&](const Device& it) {
    return waits(now, it) && it.request->digits == digits;
  };
  if (std::ranges::count_if(devices_, shows_them) != 1) { return nullptr; }
  return &std::ranges::find_if(devices_, shows_them)->reveal;
}

Result<JoinRequest> Admitter::admit(Instant now, std::string_view digits) {
  Device* found = nullptr;
  for (Device& device : devices_) {
    if (!waits(now, device) || device.request->digits != digits) { continue; }
    if (found != nullptr) { return Error{say("digits_twice")}; }
    found = &device;
  }
  if (found == nullptr) { return Error{say("digits_unknown")}; }
  found->admitted = true;
  return *found->request;
}

Joiner::Joiner(const std::string& name, crypto::AgreementKey key, std::string nonce)
    : key_(std::move(key)),
      reveal_{key_.public_key(), std::move(nonce), clear_name(name)},
      commitment_(commitment_to(reveal_)) {}

std::vector<std::string> Joiner::call(Instant now) {
  revealed_ = revealed_ || now >= reveal_at_;
  // Members that have missed the hello ignore a reveal.
  std::vector<std::string> datagrams{to_datagram(Hello{commitment_})};
  if (revealed_) { datagrams.push_back(to_datagram(reveal_)); }
  return datagrams;
}

void Joiner::hear(Instant now, std::string_view datagram) {
  const auto message = parse_datagram(datagram);
  if (!message) { return; }
  std::visit(Overloaded{
                 [this](const Offer& offer) { take(offer); },
                 [this](const Admitted& admitted) { take(admitted); },
                 [](const auto&) {},  // of other devices that want to join
             },
             *message);
  if (!offers_.empty() && reveal_at_ == Instant::never()) { reveal_at_ = now + kCollectFor; }
}

void Joiner::take(const Offer& offer) {
  if (offer.commitment != commitment_) { return; }
  const auto known = std::ranges::find_if(offers_, [&](const Offer& other) {
    return other.public_key == offer.public_key && other.nonce == offer.nonce;
  });
  if (known == offers_.end()) {
    if (revealed_ || offers_.size() == kClustersMax) { return; }
    offers_.push_back(offer);
    found_.push_back({.digits = digits_of(offer, reveal_), .members = {offer.member}, .token = {}});
    return;
  }
  auto& members = found_[static_cast<std::size_t>(known - offers_.begin())].members;
  const bool is_new = std::ranges::find(members, offer.member) == members.end();
  if (is_new && members.size() < FoundCluster::kMembersMax) { members.push_back(offer.member); }
}

void Joiner::take(const Admitted& admitted) {
  if (admitted.commitment != commitment_ || !revealed_) { return; }
  crypto::AesGcm aead;
  for (std::size_t i = 0; i < offers_.size(); ++i) {
    const auto key = token_key(offers_[i], reveal_, key_, offers_[i].public_key);
    if (!key) { continue; }
    std::string buffer;
    const auto text = open_datagram(*key, aead, admitted.sealed_token, buffer);
    if (!text) { continue; }
    if (auto token = gossip::parse_join_token(*text)) { found_[i].token = *std::move(token); }
    crypto::wipe(buffer);
  }
}

}  // namespace murmur::pairing
