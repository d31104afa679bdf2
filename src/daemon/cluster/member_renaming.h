#pragma once

#include <functional>
#include <string>

#include "base/result.h"
#include "daemon/cluster/cluster.h"
#include "daemon/driver/core_loop.h"
#include "net/task_group.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Changes members' names for people. Each member signs its own, so another member is asked to
/// change it, over TLS. Requires that the node is in its cluster. One thread.
class MemberRenaming {
 public:
  using Done = std::function<void(Result<http::Renaming, http::RenameRefusal>)>;

  /// Both must outlive it.
  MemberRenaming(CoreLoop& loop, Cluster& cluster);

  /// Does what the owner wants of a member of `view`. Calls `done` once, now or later.
  void start(http::ClusterView view, const http::Renaming& wish, Done done);
  /// Does what another member wants of this one.
  [[nodiscard]] Result<void> obey(const http::Renaming& order);

 private:
  /// Saves the name first, so that no name is announced that a restart would lose.
  [[nodiscard]] Result<void> rename_self(const std::string& display_name);

  CoreLoop& loop_;
  Cluster& cluster_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
