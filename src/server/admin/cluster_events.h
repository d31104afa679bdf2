#pragma once

#include <map>
#include <string>

#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/chat/reply.h"

namespace murmur::http {

/// Streams how the node and its cluster change (GET /murmur/events, docs/api.md). It looks at them
/// twice a second, and only while somebody listens.
class ClusterEvents final : public Reply {
 public:
  ClusterEvents(Outbox& out, const NodeService& service, const ClusterService& cluster,
                DeviceService& device);

  void add(const prompt::Delta& /*delta*/) override {}
  [[nodiscard]] Clock::time_point flush_at() const override { return look_at_; }
  /// Sends what has changed. Ends the stream when the node is stopping.
  void flush() override;

 private:
  void finish(const prompt::GenerationEnd& /*end*/, const moa::RunTrace* /*trace*/) override {}
  void tell(std::string_view name, std::string_view json);
  void tell_cluster();

  const NodeService& service_;
  const ClusterService& cluster_service_;
  DeviceService& device_;
  Clock::time_point look_at_;
  std::string health_;                       // as last told
  std::map<std::string, PeerView> members_;  // as last told
  ModelsView models_;                        // as last told
  ClusterView cluster_;                      // as last told, without members
};

}  // namespace murmur::http
