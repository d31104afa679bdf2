#include "net/pairing/member_finder.h"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

#include "base/big_endian.h"
#include "base/result.h"
#include "cluster/gossip/byte_fields.h"
#include "cluster/gossip/messages.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/key_agreement.h"

namespace murmur::pairing {
namespace {

constexpr std::size_t kBeaconBytes = 448;  // the longest content has 411
constexpr std::uint64_t kHomeFlag = 1;
constexpr std::uint64_t kSearchFlag = 2;

/// Beacons have a key of their own, so that neither they nor gossip can be passed off as the other.
gossip::Keyring beacon_ring(const gossip::Key& cluster_key) {
  std::string secret =
      crypto::derived(cluster_key.bytes(), "murmur", "murmur beacon 1", gossip::Key::kBytesMax);
  gossip::Keyring ring;
  ring.add(gossip::Key::from_bytes(secret).value()).value();
  crypto::wipe(secret);
  return ring;
}

/// Ignores other flags and the padding, which later versions may use.
std::optional<Beacon> read_beacon(std::string_view bytes) {
  gossip::ByteReader reader(bytes);
  Beacon beacon;
  const std::uint64_t flags = reader.number(1);
  beacon.is_home = (flags & kHomeFlag) != 0;
  beacon.searches = (flags & kSearchFlag) != 0;
  beacon.company = static_cast<std::uint16_t>(reader.number(2));
  beacon.challenge = reader.number(8);
  beacon.name = reader.counted(gossip::kNameBytesMax);
  beacon.endpoint = reader.endpoint();
  beacon.former.resize(reader.count(Beacon::kFormerMax));
  for (gossip::Endpoint& former : beacon.former) { former = reader.endpoint(); }
  beacon.echoes.resize(reader.count(Beacon::kEchoesMax));
  for (std::uint64_t& echo : beacon.echoes) { echo = reader.number(8); }
  if (!reader.is_good() || beacon.name.empty()) { return std::nullopt; }
  return beacon;
}

}  // namespace

std::string seal_beacon(const Beacon& beacon, const gossip::Key& cluster_key,
                        gossip::NonceSource& nonces) {
  MURMUR_ASSERT(beacon.name.size() <= gossip::kNameBytesMax);
  MURMUR_ASSERT(beacon.former.size() <= Beacon::kFormerMax);
  MURMUR_ASSERT(beacon.echoes.size() <= Beacon::kEchoesMax);
  std::string bytes;
  append_big_endian((beacon.is_home ? kHomeFlag : 0) | (beacon.searches ? kSearchFlag : 0), 1,
                    bytes);
  append_big_endian(beacon.company, 2, bytes);
  append_big_endian(beacon.challenge, 8, bytes);
  gossip::append_counted(beacon.name, bytes);
  append_endpoint(beacon.endpoint, bytes);
  append_big_endian(beacon.former.size(), 1, bytes);
  for (const gossip::Endpoint& former : beacon.former) { append_endpoint(former, bytes); }
  append_big_endian(beacon.echoes.size(), 1, bytes);
  for (const std::uint64_t echo : beacon.echoes) { append_big_endian(echo, 8, bytes); }
  MURMUR_ASSERT(bytes.size() <= kBeaconBytes);
  bytes.resize(kBeaconBytes);

  crypto::AesGcm aead;
  std::string sealed;
  gossip::seal_datagram(beacon_ring(cluster_key), aead, nonces, bytes, sealed);
  return sealed;
}

std::optional<Beacon> open_beacon(std::string_view datagram, const gossip::Keyring& cluster_keys) {
  if (datagram.size() != kBeaconBytes + gossip::kSealBytes) { return std::nullopt; }
  crypto::AesGcm aead;
  std::string buffer;
  for (const gossip::Key& key : cluster_keys.keys()) {
    const auto bytes = gossip::open_datagram(beacon_ring(key), aead, datagram, buffer);
    if (bytes) { return read_beacon(*bytes); }
  }
  return std::nullopt;
}

namespace {

/// The merits of a network, the most important first.
struct Merits {
  std::size_t members = 0;
  std::size_t company = 0;
  std::size_t at_home = 0;

  [[nodiscard]] auto rank() const { return std::tuple(members, company, at_home); }
};

Merits merits_of(const Network& network, std::span<const Neighbour> neighbours) {
  Merits merits;
  for (const Neighbour& neighbour : neighbours) {
    const bool is_home = neighbour.home_on.contains(network);
    if (is_home || neighbour.heard_on.contains(network)) { ++merits.members; }
    if (!is_home) { continue; }
    ++merits.at_home;
    merits.company = std::max(merits.company, neighbour.company);
  }
  return merits;
}

bool leaves_behind(const Network& from, const Network& to, std::span<const Neighbour> neighbours) {
  return std::any_of(neighbours.begin(), neighbours.end(), [&](const Neighbour& it) {
    return it.heard_on.empty() && it.home_on.contains(from) && !it.home_on.contains(to);
  });
}

}  // namespace

Network choose_network(const Network& here, std::size_t company, std::span<const Network> networks,
                       std::span<const Neighbour> neighbours) {
  Network best = here;
  Merits most = merits_of(here, neighbours);
  ++most.at_home;  // this node, which the others count too
  most.company = std::max(most.company, company);
  for (const Network& network : networks) {
    if (network == here || leaves_behind(here, network, neighbours)) { continue; }
    const Merits merits = merits_of(network, neighbours);
    if (merits.rank() > most.rank() || (merits.rank() == most.rank() && network < best)) {
      best = network;
      most = merits;
    }
  }
  return best;
}

namespace {

constexpr Duration kRestStep = std::chrono::seconds(4);
constexpr unsigned kRestStepsMax = 5;
/// By then the strangers have had the time to move to this node's network.
constexpr unsigned kVainSearchesTold = 2;
constexpr std::size_t kJoinsMax = 4;  // they tell of the others

bool is_listed(const std::map<std::string, gossip::Endpoint>& list, const std::string& name,
               const gossip::Endpoint& endpoint) {
  const auto found = list.find(name);
  return found != list.end() && found->second == endpoint;
}

bool has_challenge(const std::vector<std::uint64_t>& echoes, std::uint64_t challenge) {
  return std::find(echoes.begin(), echoes.end(), challenge) != echoes.end();
}

}  // namespace

MemberFinder::MemberFinder(std::string name, std::uint64_t seed, WaysTo ways_to)
    : name_(std::move(name)),
      rng_(seed),
      ways_to_(std::move(ways_to)) {}

Findings MemberFinder::tick(Instant now, Surroundings surroundings) {
  take(std::move(surroundings));
  Findings out;
  if (search_ends_at_ && now >= *search_ends_at_) {
    end_search(now, out);
  } else if (!search_ends_at_ && wants_search(now)) {
    begin_search(now);
  }
  out.beacon = beacon_if_due(now);
  return out;
}

void MemberFinder::take(Surroundings surroundings) {
  if (around_ == surroundings) { return; }
  const bool has_moved = around_ && around_->here != surroundings.here;
  if (has_moved) {
    std::erase(former_, surroundings.here);
    if (former_.size() == Beacon::kFormerMax) { former_.erase(former_.begin()); }
    former_.push_back(around_->here);
  }
  const bool is_elsewhere = !around_ || has_moved || around_->networks != surroundings.networks;
  if (is_elsewhere) { search_ends_at_.reset(); }  // its answers are out of date
  has_news_ = has_news_ || is_elsewhere || is_sender_;
  around_ = std::move(surroundings);
}

bool MemberFinder::hear(const Network& network, const Beacon& beacon) {
  if (!around_ || beacon.name == name_) { return false; }
  const bool is_new = is_stranger(beacon.name, beacon.endpoint);
  if (beacon.searches && is_sender_ && !has_challenge(echoes_, beacon.challenge)) {
    // Strangers come first: their answer must not be crowded out.
    echoes_.insert(is_new ? echoes_.begin() : echoes_.end(), beacon.challenge);
    echoes_.resize(std::min(echoes_.size(), Beacon::kEchoesMax));
  }
  if (!search_ends_at_) {
    if (!is_new || !is_sender_) { return false; }
    (is_listed(strangers_, beacon.name, beacon.endpoint) ? strangers_remain_ : has_news_) = true;
    return false;
  }
  if (!has_challenge(beacon.echoes, challenge_)) { return false; }
  if (answers_.size() == kAnswersMax && !answers_.contains(beacon.name)) { return true; }
  Answer& answer = answers_[beacon.name];
  if (answer.endpoint != beacon.endpoint) { answer.neighbour.home_on.clear(); }
  answer.endpoint = beacon.endpoint;
  answer.neighbour.company = beacon.company;
  answer.neighbour.heard_on.insert(network);
  if (beacon.is_home) { answer.neighbour.home_on.insert(network); }
  return true;
}

bool MemberFinder::is_stranger(const std::string& name, const gossip::Endpoint& endpoint) const {
  return !is_listed(around_->members, name, endpoint);
}

bool MemberFinder::wants_search(Instant now) const {
  return has_news_ || (strangers_remain_ && now >= rests_until_);
}

void MemberFinder::begin_search(Instant now) {
  search_ends_at_ = now + kSearchFor;
  challenge_ = rng_.next();
  answers_.clear();
  has_news_ = false;
  strangers_remain_ = false;
}

void MemberFinder::end_search(Instant now, Findings& out) {
  search_ends_at_.reset();
  const std::vector<Neighbour> all = neighbours();
  out.found_nobody = all.empty();
  const Network best =
      choose_network(around_->here, around_->members.size(), around_->networks, all);
  if (best != around_->here) {
    out.move_to = best;
    strangers_.clear();
    return;
  }
  meet_strangers(out);
  rests_until_ = now + kRestStep * std::min(vain_searches_ + 1, kRestStepsMax);
}

void MemberFinder::meet_strangers(Findings& out) {
  std::map<std::string, gossip::Endpoint> strangers;
  std::vector<std::string> elsewhere;
  for (const auto& [name, answer] : answers_) {
    if (!is_stranger(name, answer.endpoint)) { continue; }
    strangers.emplace(name, answer.endpoint);
    if (answer.neighbour.home_on.contains(around_->here)) {
      out.join.push_back(answer.endpoint);
    } else {
      elsewhere.push_back(name);
    }
  }
  out.join = rng_.sample(std::move(out.join), kJoinsMax);
  vain_searches_ = !strangers.empty() && strangers == strangers_ ? vain_searches_ + 1 : 0;
  strangers_ = std::move(strangers);
  if (vain_searches_ == kVainSearchesTold) { out.out_of_reach = std::move(elsewhere); }
}

std::vector<Neighbour> MemberFinder::neighbours() const {
  std::map<std::string, Answer> known = answers_;
  for (const auto& [name, endpoint] : around_->members) {
    Answer& answer = known.try_emplace(name, Answer{endpoint, {}}).first->second;
    if (answer.endpoint != endpoint) { continue; }  // it has moved
    for (const Network& network : ways_to_(endpoint)) { answer.neighbour.home_on.insert(network); }
  }
  std::vector<Neighbour> all;
  all.reserve(known.size());
  for (auto& [name, answer] : known) { all.push_back(std::move(answer.neighbour)); }
  return all;
}

std::optional<Beacon> MemberFinder::beacon_if_due(Instant now) {
  const std::size_t company = around_->members.size();
  const bool is_time = now >= beacon_at_;
  if (is_time) {
    beacon_at_ = now + kBeaconEvery;
    is_sender_ = rng_.below(company + 1) < kSendersMax;
  }
  if (!search_ends_at_ && echoes_.empty() && !(is_time && is_sender_)) { return std::nullopt; }
  constexpr std::size_t kCompanyMax = std::numeric_limits<std::uint16_t>::max();
  return Beacon{.name = name_,
                .endpoint = around_->here,
                .former = former_,
                .company = static_cast<std::uint16_t>(std::min(company, kCompanyMax)),
                .searches = search_ends_at_.has_value(),
                .challenge = challenge_,
                .echoes = std::exchange(echoes_, {})};
}

}  // namespace murmur::pairing
