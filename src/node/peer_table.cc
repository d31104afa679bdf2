#include "node/peer_table.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "answers/trust/reliability.h"
#include "base/result.h"
#include "node/peer_choice.h"

namespace murmur::node {

PeerDirectory::PeerDirectory(std::vector<Entry> entries)
    : entries_(std::move(entries)),
      by_id_(entries_.size()) {
  const auto name = [](const Entry& entry) -> const std::string& { return entry.identity.name; };
  std::ranges::sort(entries_, {}, name);
  MURMUR_ASSERT(std::ranges::adjacent_find(entries_, {}, name) == entries_.end());
  const auto id = [this](std::size_t index) { return entries_[index].identity.id; };
  std::iota(by_id_.begin(), by_id_.end(), std::size_t{0});
  std::ranges::sort(by_id_, {}, id);
  MURMUR_ASSERT(std::ranges::adjacent_find(by_id_, {}, id) == by_id_.end());
}

const PeerDirectory::Entry* PeerDirectory::find(NodeId id) const {
  const auto id_of = [this](std::size_t index) { return entries_[index].identity.id; };
  if (by_id_.empty() || id < id_of(by_id_.front())) { return nullptr; }
  // Most ids have no gaps, so this is usually the right place.
  const std::size_t guess = id.value - id_of(by_id_.front()).value;
  if (guess < by_id_.size() && id_of(by_id_[guess]) == id) { return &entries_[by_id_[guess]]; }
  const auto found = std::ranges::lower_bound(by_id_, id, {}, id_of);
  return found == by_id_.end() || id_of(*found) != id ? nullptr : &entries_[*found];
}

const PeerDirectory::Entry* PeerDirectory::find(std::string_view name) const {
  const auto name_of = [](const Entry& entry) { return std::string_view(entry.identity.name); };
  const auto found = std::ranges::lower_bound(entries_, name, {}, name_of);
  return found == entries_.end() || name_of(*found) != name ? nullptr : &*found;
}

NodeId PeerDirectory::last_id() const {
  return by_id_.empty() ? NodeId{} : entries_[by_id_.back()].identity.id;
}

PeerDirectoryPtr directory_of(std::vector<Identity> identities) {
  std::vector<PeerDirectory::Entry> entries;
  for (Identity& identity : identities) { entries.push_back({std::move(identity), {}}); }
  return std::make_shared<const PeerDirectory>(std::move(entries));
}

PeerTable::PeerTable(NodeId self, PeerDirectoryPtr named)
    : self_(self),
      named_(std::move(named)),
      last_id_(std::max(self, named_->last_id())) {}

NodeId PeerTable::add(std::string name, PeerTraits traits) {
  MURMUR_ASSERT(!find(name));
  // Higher than every id that a driver assigns.
  constexpr std::uint64_t kFirstFound = 1'000'000;
  last_id_ = NodeId{std::max(last_id_.value + 1, kFirstFound)};
  found_by_name_.emplace(name, last_id_);
  found_.emplace(last_id_, Found{std::move(name), std::move(traits)});
  return last_id_;
}

void PeerTable::set_traits(NodeId peer, PeerTraits traits) {
  found_.at(peer).traits = std::move(traits);
}

void PeerTable::set_doubtful(NodeId peer, bool doubtful) { found_.at(peer).doubtful = doubtful; }

void PeerTable::remove(NodeId peer) {
  const auto found = found_.find(peer);
  MURMUR_ASSERT(found != found_.end());
  found_by_name_.erase(found->second.name);
  found_.erase(found);
  backoffs_.erase(peer);
}

std::optional<NodeId> PeerTable::find(std::string_view name) const {
  const PeerDirectory::Entry* named = named_->find(name);
  if (named != nullptr && named->identity.id != self_) { return named->identity.id; }
  const auto found = found_by_name_.find(name);
  return found == found_by_name_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<NodeId> PeerTable::all() const {
  std::vector<NodeId> ids;
  ids.reserve(named_->size() + found_.size());
  auto found = found_by_name_.begin();
  for (const auto& [identity, traits] : *named_) {
    for (; found != found_by_name_.end() && found->first < identity.name; ++found) {
      ids.push_back(found->second);
    }
    if (identity.id != self_) { ids.push_back(identity.id); }
  }
  for (; found != found_by_name_.end(); ++found) { ids.push_back(found->second); }
  return ids;
}

std::vector<Candidate> PeerTable::up(Instant now) const {
  std::vector<Candidate> candidates;
  for (const NodeId id : all()) {
    if (!is_up(id, now)) { continue; }
    candidates.push_back({id, traits(id)});
  }
  return candidates;
}

moa::Capacity PeerTable::own_capacity() const {
  const PeerDirectory::Entry* own = named_->find(self_);
  return own == nullptr ? moa::Capacity{} : own->traits.capacity;
}

std::vector<NodeId> PeerTable::sample_up(Instant now, std::size_t count, Rng& rng) const {
  constexpr std::size_t kMany = 16;  // times the number that is wanted
  if (found_.empty() && named_->size() >= kMany * (count + 1)) {
    std::vector<NodeId> drawn = draw_named(now, count, rng);
    if (drawn.size() == count) { return drawn; }
  }
  std::vector<NodeId> ids = all();
  std::erase_if(ids, [&](NodeId id) { return !is_up(id, now); });
  return rng.sample(std::move(ids), count);
}

/// Draws from all named peers until `count` are up. Returns fewer if most are down.
std::vector<NodeId> PeerTable::draw_named(Instant now, std::size_t count, Rng& rng) const {
  std::vector<NodeId> drawn;
  for (std::size_t tries = 4 * count; tries > 0 && drawn.size() < count; --tries) {
    const NodeId id = (*named_)[rng.below(named_->size())].identity.id;
    const bool twice = std::find(drawn.begin(), drawn.end(), id) != drawn.end();
    if (id != self_ && !twice && is_up(id, now)) { drawn.push_back(id); }
  }
  return drawn;
}

bool PeerTable::is_up(NodeId peer, Instant now) const {
  const auto backoff = backoffs_.find(peer);
  if (backoff != backoffs_.end() && backoff->second.holds(now)) { return false; }
  const auto found = found_.find(peer);
  return found == found_.end() || !found->second.doubtful;
}

const std::string& PeerTable::name(NodeId peer) const {
  const PeerDirectory::Entry* named = named_->find(peer);
  return named != nullptr ? named->identity.name : found_.at(peer).name;
}

const PeerTraits& PeerTable::traits(NodeId peer) const {
  const auto learned = learned_.find(peer);
  if (learned != learned_.end()) { return learned->second; }
  const PeerDirectory::Entry* named = named_->find(peer);
  return named != nullptr ? named->traits : found_.at(peer).traits;
}

std::size_t PeerTable::size() const {
  const std::size_t self = named_->find(self_) == nullptr ? 0 : 1;
  return named_->size() - self + found_.size();
}

Duration PeerTable::failed(NodeId peer, Instant now) {
  MURMUR_ASSERT(!name(peer).empty());
  Backoff& backoff = backoffs_.try_emplace(peer, kBackoffMin, kBackoffMax).first->second;
  // Several open calls to one peer fail together: that is one failure, not several.
  backoff.fail(now);
  return backoff.end(now) - now;
}

void PeerTable::heard(NodeId peer) { backoffs_.erase(peer); }

void PeerTable::heard(NodeId peer, const prompt::GenerationEnd& end) {
  heard(peer);
  const PeerDirectory::Entry* named = named_->find(peer);
  if (named == nullptr || !named->traits.model.empty()) { return; }
  PeerTraits& learned = learned_.try_emplace(peer, named->traits).first->second;
  // A server that does not say which model it has is told from others by its own name.
  learned.model = model_key(end.model.empty() ? named->identity.name : end.model, "");
  learned.parameters = moa::parameters_in(end.model);
  const double speed = prompt::tokens_per_s(end.usage, end.timings);
  if (speed > 0) { learned.tokens_per_s = speed; }
}

void PeerTable::heard(NodeId peer, const wire::Load& load) {
  const PeerDirectory::Entry* named = named_->find(peer);
  if (named == nullptr || named->traits.slots != 0) { return; }
  learned_.try_emplace(peer, named->traits).first->second.slots = load.running + load.free_slots;
}

}  // namespace murmur::node
