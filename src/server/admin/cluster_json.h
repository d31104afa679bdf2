#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "server/admin/cluster_service.h"
#include "server/admin/cluster_view.h"
#include "server/admin/device_service.h"
#include "server/chat/reply.h"

namespace murmur::http {

// The bodies of /murmur/... (docs/api/cluster.md). Texts from other nodes may contain any bytes.

[[nodiscard]] std::string to_json(const ClusterView& view);
[[nodiscard]] std::string to_json(const KeyListing& listing);
[[nodiscard]] std::string to_json(const KeyRotation& rotation);
[[nodiscard]] std::string to_json(const Removal& removal);
[[nodiscard]] std::string to_json(const NewKey& order);
[[nodiscard]] std::string to_json(const Renaming& renaming);

// These read such a body. Missing fields and those of another type count as unknown. The error says
// that the text is not such an answer.

[[nodiscard]] Result<ClusterView> read_cluster(std::string_view json);
[[nodiscard]] Result<KeyListing> read_keys(std::string_view json);
[[nodiscard]] Result<KeyRotation> read_rotation(std::string_view json);
[[nodiscard]] Result<Removal> read_removal(std::string_view json);
[[nodiscard]] Result<Renaming> read_renaming(std::string_view json);
/// The error says what a member's order lacks.
[[nodiscard]] Result<NewKey> read_new_key(std::string_view json);

/// Streams how the node and its cluster change (GET /murmur/events, docs/dev/api_internals.md). It
/// looks at them twice a second, and only while somebody listens.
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
