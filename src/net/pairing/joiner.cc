#include "net/pairing/joiner.h"

#include <algorithm>
#include <utility>

#include "base/overloaded.h"
#include "cluster/gossip/sealing.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/wipe.h"
#include "net/pairing/agreement.h"

namespace murmur::pairing {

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
    const auto text =
        open_datagram(*key, aead, gossip::Plaintext::Refuse, admitted.sealed_token, buffer);
    if (!text) { continue; }
    if (auto token = gossip::parse_join_token(*text)) { found_[i].token = *std::move(token); }
    crypto::wipe(buffer);
  }
}

}  // namespace murmur::pairing
