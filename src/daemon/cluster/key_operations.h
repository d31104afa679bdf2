#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/keyring.h"
#include "cluster/membership/effects.h"
#include "cluster/membership/input.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Operations of a cluster's owner on its keys: list them, and change them without an interruption.
/// Runs one operation at a time. An operation is a few successive queries to all members. This
/// class chooses the next query once it knows how the last one ended. An error says why the members
/// could not even be asked.
class KeyOperations {
 public:
  using Ask = std::function<void(membership::KeyChangeWanted wanted)>;

  /// `ask` starts a query; its end must be reported to ended().
  explicit KeyOperations(Ask ask) : ask_(std::move(ask)) {}

  void list(const gossip::Key& primary, std::function<void(Result<http::KeyListing>)> done);
  /// Replaces all the cluster's keys with `fresh`; `primary` is this node's key until then. Stops
  /// after the first step that failed on any member, at which point all members that were asked can
  /// still communicate. Members that were away still have only the old key when they come back.
  void rotate(const gossip::Key& fresh, const gossip::Key& primary,
              std::function<void(Result<http::KeyRotation>)> done);

  void ended(const membership::KeyChangeEnded& end);

 private:
  struct Step {
    const char* name;
    membership::KeyChange change;
    std::string key;
  };

  [[nodiscard]] bool busy() const { return list_done_ || rotation_done_; }
  void ask_next();
  void plan_changes(const std::vector<std::string>& held);
  void refuse(const membership::KeyChangeEnded& end);
  void end_list(const membership::KeyChangeEnded& end);
  void end_step(const membership::KeyChangeEnded& end);
  void end_rotation();
  void wipe_keys();

  Ask ask_;
  std::string primary_;
  std::string fresh_;
  std::vector<Step> plan_;
  http::KeyRotation rotation_;
  std::function<void(Result<http::KeyListing>)> list_done_;
  std::function<void(Result<http::KeyRotation>)> rotation_done_;
};

}  // namespace murmur::daemon
