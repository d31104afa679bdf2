#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "daemon/cluster/cluster.h"
#include "daemon/core/core_loop.h"
#include "net/task_group.h"
#include "server/admin/cluster_view.h"

// Members' names for people. Two names are alike if they differ at most in the capitals of ASCII.

namespace murmur::daemon {

/// Gives every member, also those away, a `display_name` that tells it from the others: the chosen
/// one, or else its name without the digits of its fingerprint. If that is like another member's,
/// the whole name is used, or added in brackets. Requires that a `named` member has the chosen one.
void settle_display_names(http::ClusterView& view);

/// Returns the member that a person means by a name or a display name. A name comes first, because
/// no other member can take it. The error says that there is none, or which ones it could be.
[[nodiscard]] Result<http::PeerView> find_member(const http::ClusterView& view,
                                                 std::string_view text);

/// Returns a member other than `member` that keeps it from being shown as `display_name`, or null.
/// The display name of a member that is gone is free.
[[nodiscard]] const http::PeerView* holder_of(const http::ClusterView& view,
                                              std::string_view display_name,
                                              std::string_view member);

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
