#include "server/admin/cluster_events.h"

#include <set>
#include <utility>

#include "server/admin/cluster_json.h"
#include "server/admin/device_operation.h"
#include "server/chat/info.h"

namespace murmur::http {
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
          .share_with = view.share_with};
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
