#include "daemon/cluster/cluster_troubles.h"

#include <spdlog/spdlog.h>

#include "base/printable.h"
#include "base/say.h"
#include "cluster/gossip/decode_error.h"

namespace murmur::daemon {
namespace {

// The subjects that the owner sees begin with one of these. Any other one is a seed's address.
constexpr const char* kAboutName = "name ";
constexpr const char* kAboutRefusal = "name refused ";
constexpr const char* kAboutDatagrams = "datagrams ";
constexpr const char* kAboutKey = "key";

Sentence advice_on(const membership::NameConflict& conflict, const std::string& own_name) {
  const std::string name = printable(conflict.known->name);
  const std::string first = to_string(conflict.known->endpoint);
  const std::string second = to_string(conflict.claimed);
  if (conflict.is_copy) { return say("identity_copied", name, first, second); }
  if (conflict.known->name == own_name) { return say("own_name_taken", name, second); }
  return say("name_twice", name, first, second);
}

}  // namespace

void ClusterTroubles::note(const membership::NameConflict& conflict, Instant now) {
  warn_once(kAboutName + printable(conflict.known->name), advice_on(conflict, node_), now);
}

void ClusterTroubles::note(const membership::NameRefused& refused, Instant now) {
  const std::string name = printable(refused.claimed->name);
  warn_once(kAboutRefusal + name, say("name_refused", to_string(refused.claimed->endpoint), name),
            now);
}

void ClusterTroubles::note(const membership::OwnNameRefused& refused, Instant now) {
  // Most members refuse it alike, and one message is enough.
  const auto told = troubles_.find(kAboutRefusal);
  const bool is_shown = told != troubles_.end() && now - told->second.at < kShownFor;
  warn_once(kAboutRefusal,
            is_shown ? told->second.text : say("own_name_refused", printable(refused.by), node_),
            now);
}

void ClusterTroubles::note_member(const std::string& name) {
  troubles_.erase(kAboutRefusal + printable(name));
}

void ClusterTroubles::note(const membership::ProbeAnswered& answered, Instant now) {
  constexpr unsigned kProbesMin = 3;  // a single lost datagram means nothing
  const std::string& name = answered.record->name;
  if (!answered.by_stream) {
    if (without_datagrams_.erase(name) > 0) { troubles_.erase(kAboutDatagrams + name); }
    return;
  }
  if (without_datagrams_.size() >= kSubjectsMax) { without_datagrams_.clear(); }
  if (++without_datagrams_[name] < kProbesMin) { return; }
  const gossip::Endpoint& there = answered.record->endpoint;
  warn_once(kAboutDatagrams + name,
            say("udp_blocked", printable(name), to_string(there), there.port()), now);
}

void ClusterTroubles::note(const membership::JoinFailed& failed, bool was_member, Instant now) {
  const std::string seed = to_string(failed.through);
  const bool has_other_key = failed.reason == to_string(gossip::DecodeError::CannotDecrypt);
  if (has_other_key && was_member) { return warn_once(kAboutKey, say("key_changed", seed), now); }
  const std::string why =
      has_other_key ? "it has another key; get a new token from that node with murmur keys token"
                    : printable(failed.reason);
  warn_once(seed, "cannot join through " + seed + ": " + why + "; trying again", now);
}

void ClusterTroubles::note(const membership::Joined& joined) {
  troubles_.erase(to_string(joined.through));
}

void ClusterTroubles::note_company() { troubles_.erase(kAboutKey); }

std::vector<Sentence> ClusterTroubles::shown(Instant now) const {
  std::vector<Sentence> texts;
  for (const auto& [subject, trouble] : troubles_) {
    const bool is_for_owner = subject.starts_with(kAboutName) ||
                              subject.starts_with(kAboutDatagrams) || subject == kAboutKey;
    if (is_for_owner && now - trouble.at < kShownFor) { texts.push_back(trouble.text); }
  }
  return texts;
}

bool ClusterTroubles::missed_key_change(Instant now) const {
  const auto trouble = troubles_.find(kAboutKey);
  return trouble != troubles_.end() && now - trouble->second.at < kShownFor;
}

void ClusterTroubles::warn_once(const std::string& subject, Sentence text, Instant now) {
  if (troubles_.size() >= kSubjectsMax) { troubles_.clear(); }
  Trouble& trouble = troubles_[subject];
  trouble.at = now;
  if (trouble.text == text) { return; }
  spdlog::warn("{}", text.text());
  trouble.text = std::move(text);
}

}  // namespace murmur::daemon
