#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "net/http_client.h"
#include "net/task_group.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Gives members a new key. Gossip would show that key to everybody who has the old one, so it goes
/// over TLS to each of them. One thread.
class KeyDelivery {
 public:
  /// A member, with a connection that accepts only its identity.
  struct Recipient {
    std::string name;
    net::HttpClient client;
  };

  using Done = std::function<void(Result<http::KeyRotation>)>;

  /// Asks all recipients whether they can take a new key. If all can, `change_own` changes the key
  /// of this node, and then the recipients get it. `done` gets these steps, or the error of
  /// `change_own`.
  KeyDelivery(const boost::asio::any_io_executor& executor, http::NewKey order,
              std::vector<Recipient> recipients, std::function<Result<void>()> change_own,
              Done done);

  [[nodiscard]] bool running() const { return tasks_.size() > 0; }

 private:
  /// Sends the order to all recipients at once. The result counts this node too.
  [[nodiscard]] boost::asio::awaitable<http::KeyRotation::Step> send(const http::NewKey& order);
  [[nodiscard]] boost::asio::awaitable<void> run(http::NewKey order,
                                                 std::function<Result<void>()> change_own,
                                                 Done done);

  boost::asio::any_io_executor executor_;
  std::vector<Recipient> recipients_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
