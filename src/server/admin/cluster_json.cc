#include "server/admin/cluster_json.h"

#include <set>
#include <utility>

#include "api/json/json_members.h"
#include "server/admin/operation.h"
#include "server/chat/info.h"

namespace murmur::http {
namespace {

constexpr openai::JsonReader::Limits kClusterLimits{.depth = 32, .values = 10'000'000};

constexpr auto kLoad = [](auto& load, const auto& member) {
  member("waiting", load.waiting);
  member("running", load.running);
  member("free_slots", load.free_slots);
  member("wait_estimate_ms", load.wait_estimate);
  member("offered_load", load.offered_load);
};

constexpr auto kSkill = [](auto& skill, const auto& member) {
  member("kind", skill.kind);
  member("accuracy", skill.accuracy);
  member("checked", skill.checked);
  member("examined", skill.examined);
  member("passed", skill.passed);
  member("judged", skill.judged);
  member("script", skill.script);
  member("role", skill.role);
};

constexpr auto kCallHelp = [](auto& help, const auto& member) {
  member("on", help.is_on);
  member("reason", help.reason);
  member("examined", help.examined);
  member("passed", help.passed);
  member("passed_without", help.passed_without);
};

constexpr auto kModelShare = [](auto& share, const auto& member) {
  member("member", share.member);
  member("layers", share.layers);
  member("bytes", share.bytes);
};

constexpr auto kMemberLease = [](auto& lease, const auto& member) {
  member("head", lease.member);
  member("layers", lease.layers);
  member("bytes", lease.bytes);
};

constexpr auto kMemberLending = [](auto& lending, const auto& member) {
  member("offer_bytes", lending.offer_bytes);
  member("bytes_per_s", lending.bytes_per_s);
  member("lease", lending.lease, kMemberLease);
};

constexpr auto kPeer = [](auto& peer, const auto& member) {
  member("name", peer.name);
  member("address", peer.address);
  member("state", peer.state);
  member("self", peer.is_self);
  member("model", peer.model);
  member("model_hash", peer.model_hash);
  member("parameters", peer.parameters);
  member("context_tokens", peer.context_tokens);
  member("slots", peer.slots);
  member("gpu", peer.on_gpu);
  member("prefill_tokens_per_s", peer.prefill_tokens_per_s);
  member("decode_tokens_per_s", peer.decode_tokens_per_s);
  member("skills", peer.skills, kSkill);
  member("other_scripts", peer.other_scripts, kSkill);
  member("exam", peer.exam);
  member("outvoted", peer.outvoted);
  member("peer_url", peer.peer_url);
  member("fingerprint", peer.fingerprint);
  member("version", peer.version);
  member("load", peer.load, kLoad);
  member("round_trip_ms", peer.round_trip);
  member("last_heard_ms", peer.last_heard);
  member("display_name", peer.display_name);
  member("named", peer.named);
  member("renamable", peer.renamable);
  member("device_type", peer.device_type);
  member("memory_bytes", peer.memory_bytes);
  member("answers", peer.answers);
  member("answer_share", peer.answer_share);
  member("own_work_only", peer.own_work_only);
  member("prompts_withheld", peer.prompts_withheld);
  member("lending", peer.lending, kMemberLending);
  member("stands_on", peer.stands_on, kModelShare);
  member("missing_bytes", peer.missing_bytes);
  member("adds", peer.adds);
  member("could_add", peer.could_add);
  member("copy_from", peer.copy_from);
  member("weights_hash", peer.weights_hash);
  member("gpu_bytes", peer.gpu_bytes);
  member("gpu_bytes_per_s", peer.gpu_bytes_per_s);
  member("outside", peer.is_outside);
  member("upgrade", peer.upgrade);
  member("call_help", peer.call_help, kCallHelp);
};

constexpr auto kJoinRequest = [](auto& request, const auto& member) {
  member("name", request.name);
  member("digits", request.digits);
};

constexpr auto kAbsent = [](auto& device, const auto& member) {
  member("name", device.name);
  member("display_name", device.display_name);
  member("locked_out", device.locked_out);
};

constexpr auto kCluster = [](auto& view, const auto& member) {
  member("self", view.self);
  member("gossips", view.gossips);
  member("encrypted", view.encrypted);
  member("awareness", view.awareness);
  member("probe_late_max_ms", view.probe_late_max);
  member("bytes_sent", view.bytes_sent);
  member("bytes_received", view.bytes_received);
  member("datagrams_dropped", view.datagrams_dropped);
  member("members", view.members, kPeer);
  member("missed_key_change", view.missed_key_change);
  member("troubles", view.troubles);
  member("join_requests", view.join_requests, kJoinRequest);
  member("away", view.away, kPeer);
  member("gone", view.gone);
  member("answers", view.answers);
  member("own_work_only", view.own_work_only);
  member("restricts_prompts", view.restricts_prompts);
  member("share_with", view.share_with);
  member("absent", view.absent, kAbsent);
};

constexpr auto kKey = [](auto& key, const auto& member) {
  member("fingerprint", key.fingerprint);
  member("primary", key.primary);
};

constexpr auto kListing = [](auto& listing, const auto& member) {
  member("keys", listing.keys, kKey);
};

constexpr auto kStep = [](auto& step, const auto& member) {
  member("what", step.what);
  member("members", step.members);
  member("answered", step.answered);
  member("done", step.done);
  member("failures", step.failures);
};

constexpr auto kRotation = [](auto& rotation, const auto& member) {
  member("complete", rotation.complete);
  member("steps", rotation.steps, kStep);
  member("away", rotation.away);
};

constexpr auto kRemoval = [](auto& removal, const auto& member) {
  member("removed", removal.removed);
  member("members", removal.members);
  member("failures", removal.failures);
  member("away", removal.away);
};

constexpr auto kNewKey = [](auto& order, const auto& member) {
  member("removed", order.removed);
  member("key", order.key);
};

constexpr auto kRenaming = [](auto& renaming, const auto& member) {
  member("member", renaming.member);
  member("display_name", renaming.display_name);
};

std::string written(const auto& object, const auto& describe) {
  openai::JsonWriter out;
  openai::MemberWriter{out}.write_object(object, describe);
  return out.take();
}

/// Every answer of a node has the list with this name.
template <class Object>
Result<Object> read(std::string_view json, std::string_view list, const auto& describe) {
  openai::JsonReader reader(json, kClusterLimits);
  if (!reader.root()[list].is_list()) { return Error{"the answer is not from a Murmur node"}; }
  Object object;
  describe(object, openai::MemberReader{reader.root()});
  return object;
}

}  // namespace

std::string to_json(const ClusterView& view) { return written(view, kCluster); }
std::string to_json(const KeyListing& listing) { return written(listing, kListing); }
std::string to_json(const KeyRotation& rotation) { return written(rotation, kRotation); }
std::string to_json(const Removal& removal) { return written(removal, kRemoval); }
std::string to_json(const NewKey& order) { return written(order, kNewKey); }
std::string to_json(const Renaming& renaming) { return written(renaming, kRenaming); }

Result<ClusterView> read_cluster(std::string_view json) {
  return read<ClusterView>(json, "members", kCluster);
}
Result<KeyListing> read_keys(std::string_view json) {
  return read<KeyListing>(json, "keys", kListing);
}
Result<KeyRotation> read_rotation(std::string_view json) {
  return read<KeyRotation>(json, "steps", kRotation);
}
Result<Removal> read_removal(std::string_view json) {
  return read<Removal>(json, "failures", kRemoval);
}

Result<Renaming> read_renaming(std::string_view json) {
  openai::JsonReader reader(json, kClusterLimits);
  Renaming renaming;
  kRenaming(renaming, openai::MemberReader{reader.root()});
  if (renaming.member.empty()) { return Error{"the answer is not from a Murmur node"}; }
  return renaming;
}

Result<NewKey> read_new_key(std::string_view json) {
  openai::JsonReader reader(json, {.depth = 2, .values = 8});
  NewKey order;
  kNewKey(order, openai::MemberReader{reader.root()});
  if (!reader.root()["removed"].is_text()) { return Error{"removed must be a name, or empty"}; }
  return order;
}

namespace {

constexpr auto kLookEvery = std::chrono::milliseconds(500);

/// Returns the member without what always changes.
PeerView steady(PeerView member) {
  member.last_heard.reset();
  member.round_trip.reset();
  return member;
}

/// Returns the view without members, and without what always changes.
ClusterView steady(const ClusterView& view) {
  return {.self = view.self,
          .gossips = view.gossips,
          .encrypted = view.encrypted,
          .missed_key_change = view.missed_key_change,
          .troubles = view.troubles,
          .join_requests = view.join_requests,
          .away = view.away,
          .answers = view.answers,
          .own_work_only = view.own_work_only,
          .restricts_prompts = view.restricts_prompts,
          .share_with = view.share_with,
          .absent = view.absent};
}

}  // namespace

ClusterEvents::ClusterEvents(Outbox& out, const NodeService& service, const ClusterService& cluster,
                             DeviceService& device)
    : Reply(out),
      service_(service),
      cluster_service_(cluster),
      device_(device),
      look_at_(Clock::now()) {}

void ClusterEvents::tell(std::string_view name, std::string_view json) {
  out_.append("event: ", name, "\n");
  event(json);
}

void ClusterEvents::flush() {
  look_at_ = Clock::now() + kLookEvery;
  const NodeService::Status status = service_.status();
  if (status.draining) { return out_.end(); }
  std::string health = health_response(status).body;
  if (health != health_) {
    tell("health", health);
    health_ = std::move(health);
  }
  ModelsView models = device_.models();
  models.disk_bytes = 0;  // always changes
  if (models != models_) {
    tell("models", to_json(models));
    models_ = std::move(models);
  }
  tell_cluster();
}

void ClusterEvents::tell_cluster() {
  ClusterView view = cluster_service_.view();
  std::set<std::string> here;
  std::erase_if(view.members, [&](const PeerView& member) {
    here.insert(member.name);
    PeerView now = steady(member);
    PeerView& told = members_[member.name];
    return std::exchange(told, now) == now;
  });
  for (auto member = members_.begin(); member != members_.end();) {
    if (here.contains(member->first)) {
      ++member;
    } else {
      view.gone.push_back(member->first);
      member = members_.erase(member);
    }
  }
  ClusterView now = steady(view);
  if (view.members.empty() && view.gone.empty() && now == cluster_) { return; }
  cluster_ = std::move(now);
  tell("cluster", to_json(view));
}

}  // namespace murmur::http
