#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "engine/engine.h"
#include "net/http_client.h"

namespace murmur::engine {

/// The clients of all requests to a server that are not jobs. They are aborted together when the
/// server is lost or the node stops, so that no coroutine waits for an answer that will not come.
class ClientGroup {
  using Clients = std::set<net::HttpClient*>;

 public:
  /// Keeps a client for as long as its coroutine needs it, possibly longer than the group exists.
  class Member {
   public:
    Member(const ClientGroup& group, net::HttpClient client)
        : clients_(group.clients_),
          client_(std::move(client)) {
      clients_->insert(&client_);
    }
    ~Member() { clients_->erase(&client_); }
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    [[nodiscard]] net::HttpClient& client() { return client_; }

   private:
    std::shared_ptr<Clients> clients_;
    net::HttpClient client_;
  };

  void abort_all() {
    for (net::HttpClient* const client : *clients_) { client->abort(); }
  }

 private:
  std::shared_ptr<Clients> clients_ = std::make_shared<Clients>();
};

/// Returns the same value for equal queries, to recognise one that kills the engine; nothing for a
/// query without a body, which only reads the server's state and cannot have killed it.
[[nodiscard]] std::optional<std::uint64_t> fingerprint_of(const Query& query);

/// Requests to an engine's server that generate nothing, such as for the tokens of a text. They are
/// sent beside the jobs, a few at a time.
class EngineQueries {
 public:
  /// A query waits for one batch.
  static constexpr Duration kSilenceMax = std::chrono::seconds(30);

  /// Sends the query. Meanwhile `client` is a member of `asking`, which can abort it. `server` is
  /// the kind of the server, for error messages.
  [[nodiscard]] boost::asio::awaitable<std::variant<openai::EngineReply, Failure>> ask(
      ClientGroup& asking, net::HttpClient client, Query query, std::string server);

 private:
  std::size_t under_way_ = 0;
};

}  // namespace murmur::engine
