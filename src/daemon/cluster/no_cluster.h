#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "base/say.h"
#include "daemon/cluster/cluster_start.h"
#include "daemon/cluster/owner_limits.h"
#include "server/admin/cluster_service.h"

namespace murmur::daemon {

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
