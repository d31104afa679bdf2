#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "lab/sim/hosts.h"
#include "node/events.h"

namespace murmur::sim {

/// The requests to each node, from its user and from other nodes, and the streams that carry them.
/// Messages of one call arrive in the order in which they were sent.
class Calls {
 public:
  /// `hosts` must outlive it.
  explicit Calls(Hosts& hosts) : hosts_(hosts), ends_(hosts.size()) {}

  /// Adds a prompt of the node's own user.
  [[nodiscard]] RequestId add_prompt(std::size_t host, Instant submitted_at);
  /// Returns an id for a request whose replies its maker reads from the node's steps.
  [[nodiscard]] RequestId next_request(std::size_t host) { return ends_[host].request_ids.next(); }
  /// Removes a prompt whose user hangs up. Returns when it was submitted; nothing if it has ended.
  [[nodiscard]] std::optional<Instant> hang_up(std::size_t host, RequestId request);

  /// Calls the node of another host. Returns the id that the request has there.
  RequestId ask(std::size_t host, std::size_t peer, const node::AskPeer& ask);
  void cancel(std::size_t host, const node::CancelCall& cancel);
  /// Ends a call at the node that made it. Returns false if it has ended there already.
  [[nodiscard]] bool close(std::size_t host, CallId call);

  void add_piece(std::size_t host, const node::ReplyPiece& piece);
  /// Ends a request. If another node made it, the reply travels there. If it was a prompt of the
  /// user, returns when it was submitted.
  [[nodiscard]] std::optional<Instant> end(std::size_t host, const node::ReplyEnd& end);

  struct Prompt {
    RequestId request;
    Instant submitted_at;
  };
  /// Breaks all streams of a node whose process ends, and tells the other ends. Returns the prompts
  /// of its user.
  [[nodiscard]] std::vector<Prompt> break_all(std::size_t host);

 private:
  /// The client of a node's request: its own user, or the host that made the call.
  struct User {
    Instant submitted_at;
  };
  struct Asker {
    std::size_t host;
    std::uint32_t life;
    CallId call;
    std::string text;  // so far
    std::uint32_t tokens = 0;
    Instant heard_at;  // when the last message in flight to it arrives
  };
  using Client = std::variant<User, Asker>;
  /// Where a call went.
  struct Asked {
    std::size_t host;
    std::uint32_t life;
    RequestId request;
    Instant heard_at;
  };
  /// The ends of all streams at one host.
  struct Ends {
    IdSequence<RequestId> request_ids;
    IdTable<RequestId, Client> clients;
    IdTable<CallId, Asked> asked;
  };

  void send(std::size_t host, std::size_t peer, RequestId request, const node::AskPeer& ask);
  void answer(std::size_t host, Asker&& asker, const node::ReplyEnd& end);
  [[nodiscard]] Instant arrival(std::size_t from, std::size_t to, std::size_t bytes,
                                Instant not_before);
  [[nodiscard]] std::size_t bytes_of(std::uint32_t tokens) const;

  Hosts& hosts_;
  std::vector<Ends> ends_;
};

}  // namespace murmur::sim
