#include "net/pairing/admitter.h"

#include <algorithm>
#include <utility>

#include "base/say.h"
#include "cluster/gossip/sealing.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/wipe.h"
#include "net/pairing/agreement.h"

namespace murmur::pairing {
namespace {

/// Returns the salt for what the cluster derives from its key for one device.
std::string salt_for(const std::string& commitment, std::uint64_t period) {
  std::string salt = commitment;
  for (int shift = 56; shift >= 0; shift -= 8) { salt += static_cast<char>(period >> shift); }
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

Admitter::Admitter(const std::string& member, gossip::NonceSource& nonces)
    : member_(clear_name(member)),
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
              member_};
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

}  // namespace murmur::pairing
