#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "server/admin/cluster_view.h"

namespace murmur::http {

/// The node's cluster, as its HTTP server shows and administers it. The daemon implements it; all
/// calls are on the node's thread.
class ClusterService {
 public:
  virtual ~ClusterService() = default;

  /// Returns all members that this node knows; if it does not gossip, only its own name.
  [[nodiscard]] virtual ClusterView view() const = 0;

  // Operations that take a while. `done` is called once, now or later; it may outlive the client.
  // The error is for the client, for example that this node does not gossip.

  /// Leaves the cluster and deletes its keys. After `done` the node stops by itself, once its
  /// running requests have ended.
  virtual void leave(std::function<void(Result<void>)> done) = 0;
  virtual void list_keys(std::function<void(Result<KeyListing>)> done) = 0;
  /// Creates a new key, then installs it, makes it primary and removes all others, each step on
  /// every member. Stops after the first step that failed on any member.
  virtual void rotate_key(std::function<void(Result<KeyRotation>)> done) = 0;
  /// Admits the device that shows these digits, and returns its name. The error says why not.
  [[nodiscard]] virtual Result<std::string> admit(std::string_view digits) = 0;
  /// Removes a member for good: the others get a new key, without it.
  virtual void remove_member(std::string name, std::function<void(Result<Removal>)> done) = 0;
  /// Obeys a member that removes another one. The error says why not.
  [[nodiscard]] virtual Result<void> take_new_key(const NewKey& order) = 0;
  /// Changes a member's name for people. The result has its name, and how it is shown from now on.
  virtual void rename(const Renaming& wish,
                      std::function<void(Result<Renaming, RenameRefusal>)> done) = 0;
  /// Obeys a member that renames this one. The error says why not.
  [[nodiscard]] virtual Result<void> take_new_name(const Renaming& order) = 0;
};

}  // namespace murmur::http
