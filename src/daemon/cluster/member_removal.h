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
