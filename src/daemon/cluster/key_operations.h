#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/keyring.h"
#include "cluster/membership/events.h"
#include "net/http_client.h"
#include "net/task_group.h"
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

/// Removes a member for good, by giving all others a new key. Gossip would show that key to
/// everybody who has the old one, so it goes over TLS to each of them. One thread.
class MemberRemoval {
 public:
  /// A remaining member, with a connection that accepts only its identity.
  struct Recipient {
    std::string name;
    net::HttpClient client;
  };

  /// Asks all recipients whether they can take a new key. Then `change_own` changes the key of this
  /// node, and if that succeeds, the recipients get it. `done` gets the result, or the reason why
  /// nothing was changed.
  MemberRemoval(const boost::asio::any_io_executor& executor, http::NewKey order,
                std::vector<Recipient> recipients, std::function<Result<void>()> change_own,
                std::function<void(Result<http::Removal>)> done);

  [[nodiscard]] bool running() const { return tasks_.size() > 0; }

 private:
  /// Sends the order to all recipients at once, and returns "NAME: why" for those that did not
  /// obey.
  [[nodiscard]] boost::asio::awaitable<std::vector<std::string>> send(const http::NewKey& order);
  [[nodiscard]] boost::asio::awaitable<void> run(http::NewKey order,
                                                 std::function<Result<void>()> change_own,
                                                 std::function<void(Result<http::Removal>)> done);

  boost::asio::any_io_executor executor_;
  std::vector<Recipient> recipients_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
