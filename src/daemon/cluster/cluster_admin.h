#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/say.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/cluster_start.h"
#include "daemon/cluster/display_names.h"
#include "daemon/cluster/gossip_link.h"
#include "daemon/cluster/join_requests.h"
#include "daemon/cluster/key_operations.h"
#include "daemon/cluster/owner_limits.h"
#include "daemon/core/core_loop.h"
#include "net/own_address.h"
#include "server/admin/cluster_service.h"

namespace murmur::daemon {

/// The cluster as its owner sees and changes it: shows the members, admits, renames and removes
/// devices, lists and replaces the keys, and makes this node leave. It knows nothing of prompts or
/// engines. Until the node has entered the cluster, it refuses every operation except leave(). One
/// thread.
class ClusterAdmin final : public http::ClusterService {
 public:
  /// All three must outlive it.
  ClusterAdmin(CoreLoop& loop, Cluster& cluster, GossipLink& gossip);
  ClusterAdmin(const ClusterAdmin&) = delete;
  ClusterAdmin& operator=(const ClusterAdmin&) = delete;

  /// Sets the function that is called when the owner made the node leave for good; it must stop the
  /// node.
  void when_left(std::function<void()> on_left) { on_left_ = std::move(on_left); }
  /// Hears devices that want to join on these networks.
  void hear_devices(const std::vector<net::OwnAddress>& networks);
  /// Takes every notice of gossip.
  void observe(const membership::Notice& news);

  [[nodiscard]] http::ClusterView view() const override;
  void leave(std::function<void(Result<void>)> done) override;
  void list_keys(std::function<void(Result<http::KeyListing>)> done) override;
  void rotate_key(std::function<void(Result<http::KeyRotation>)> done) override;
  [[nodiscard]] Result<std::string> admit(std::string_view digits) override;
  void remove_member(std::string name, std::function<void(Result<http::Removal>)> done) override;
  [[nodiscard]] Result<void> take_new_key(const http::NewKey& order) override;
  void rename(const http::Renaming& wish, MemberRenaming::Done done) override;
  [[nodiscard]] Result<void> take_new_name(const http::Renaming& order) override;

 private:
  /// Requires that the node has entered.
  [[nodiscard]] const node::ClusterState& state() const { return *loop_.core().cluster(); }
  [[nodiscard]] std::vector<Sentence> troubles(std::size_t members) const;
  /// Returns the devices that still hold their names, but are gone.
  [[nodiscard]] std::vector<std::string> absent_names() const;
  /// Requires that the view has its members with their display names.
  void list_absent(http::ClusterView& view) const;
  [[nodiscard]] bool is_changing_key() const { return delivery_ && delivery_->running(); }
  /// Returns the name of the member that the owner means, or why it cannot be removed now.
  [[nodiscard]] Result<std::string> member_to_remove(const std::string& text) const;
  [[nodiscard]] std::optional<Error> obstacle_to_renaming() const;
  /// Returns the members that need the new key if this one is removed.
  [[nodiscard]] std::vector<KeyDelivery::Recipient> members_without(const std::string& name) const;
  /// Gives a new key to all members but this one, whose name may be empty.
  void replace_key(const std::string& removed, KeyDelivery::Done done);
  /// Takes the new key.
  [[nodiscard]] Result<void> change_key(const http::NewKey& order);
  void finish_leaving();

  CoreLoop& loop_;
  Cluster& cluster_;
  GossipLink& gossip_;
  MemberRenaming renaming_{loop_, cluster_};
  std::optional<JoinRequests> join_requests_;  // set in a cluster with a key, until the goodbye
  std::optional<KeyDelivery> delivery_;        // the last one
  std::set<std::string> removed_;              // members that have not come back
  std::set<std::string> locked_out_;           // those that have missed a new key, likewise
  std::function<void(Result<void>)> on_forgotten_;  // set while a client waits for leave()
  std::function<void()> on_left_;
};

/// The administration of a node whose peers are configured: it has no members, and refuses every
/// operation with the way into a cluster.
class NoCluster final : public http::ClusterService {
 public:
  /// `loop` must outlive it.
  explicit NoCluster(const CoreLoop& loop) : loop_(loop) {}

  [[nodiscard]] http::ClusterView view() const override {
    http::ClusterView view{.self = loop_.name()};
    show_limits(loop_, view);
    Sentence hint = hint_at_cluster();
    if (!hint.empty()) { view.troubles.push_back(std::move(hint)); }
    return view;
  }
  void leave(std::function<void(Result<void>)> done) override { done(refusal()); }
  void list_keys(std::function<void(Result<http::KeyListing>)> done) override { done(refusal()); }
  void rotate_key(std::function<void(Result<http::KeyRotation>)> done) override { done(refusal()); }
  [[nodiscard]] Result<std::string> admit(std::string_view /*digits*/) override {
    return refusal();
  }
  void remove_member(std::string /*name*/,
                     std::function<void(Result<http::Removal>)> done) override {
    done(refusal());
  }
  [[nodiscard]] Result<void> take_new_key(const http::NewKey& /*order*/) override {
    return refusal();
  }
  void rename(const http::Renaming& /*wish*/,
              std::function<void(Result<http::Renaming, http::RenameRefusal>)> done) override {
    done(http::RenameRefusal{.message = refusal().message});
  }
  [[nodiscard]] Result<void> take_new_name(const http::Renaming& /*order*/) override {
    return refusal();
  }

 private:
  static Error refusal() { return Error{say("not_in_cluster")}; }

  const CoreLoop& loop_;
};

}  // namespace murmur::daemon
