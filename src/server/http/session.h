#pragma once

#include <boost/beast/core/flat_buffer.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "net/eviction.h"
#include "net/tls_tunnel.h"
#include "server/chat/reply.h"
#include "server/http/asio.h"
#include "server/http/receive.h"
#include "server/http/response.h"
#include "server/http/room.h"
#include "server/http/routes.h"
#include "server/http/send.h"
#include "server/http/server_context.h"

namespace murmur::http {

/// The client of a connection.
struct Visitor {
  net::ClientNetwork network{};
  bool from_this_machine = false;
  std::optional<std::uint32_t> account = {};  ///< see platform::connected_account()
  std::uint16_t own_port = 0;    ///< the one that it has connected to
  std::string fingerprint = {};  ///< of a peer's TLS identity
  /// Called before each answer. If it returns false, the connection is closed.
  std::function<bool()> still_welcome = [] { return true; };
  /// If the session's socket is a TLS tunnel's: closes that tunnel after `grace`, even with unsent
  /// data.
  std::function<void(Duration grace)> end_tunnel = [](Duration) {};
  std::function<void()> hasten_tunnel = [] {};  ///< see net::TlsTunnel::hastener()
};

/// One connection: answers each request before it reads the next. Its coroutines own it.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(net::StreamSocket socket, std::shared_ptr<ServerContext> context, Visitor visitor);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Serves the connection until it ends.
  [[nodiscard]] static asio::awaitable<void> run(std::shared_ptr<Session> self);

  [[nodiscard]] const ConnectionUsage& usage() const { return usage_; }
  /// Returns whether no answer is pending: no whole request has arrived since the last one.
  [[nodiscard]] bool owes_nothing() const;
  /// Closes the connection at once and abandons a request that is under way.
  void close();
  /// Ends the pending answer, if there is one, with an error. Requires that the NodeService has
  /// ended its requests.
  void give_up_answer(const Failure& failure);

  // These free resources for other clients (room.h):

  /// Closes the connection. An idle client can still read the end of its last answer if it does so
  /// now.
  void give_up_place();
  /// Frees what it holds. A client that is sending its request is told to retry.
  void give_up_memory();

 private:
  friend class FamilyConnection;

  [[nodiscard]] asio::awaitable<bool> await_first_byte();
  /// These return whether the connection can continue.
  [[nodiscard]] asio::awaitable<bool> answer(Request request);
  /// Brings the list of models up to date if the request depends on it.
  [[nodiscard]] asio::awaitable<void> look_for_models(const Request& request);
  /// Logs why the current request has failed, unless that was done.
  void note_failure(const std::string& cause);
  void note_failure(const Response& response);
  /// Answers by the first family that takes the request, or by an own route.
  [[nodiscard]] asio::awaitable<bool> dispatch(Request request, Framing framing);
  [[nodiscard]] asio::awaitable<bool> respond(Response response, Framing framing);
  [[nodiscard]] asio::awaitable<bool> converse(Endpoint endpoint, Request request, Framing framing);
  [[nodiscard]] asio::awaitable<bool> upload(Request request, Framing framing);
  [[nodiscard]] asio::awaitable<bool> tell_events(Framing framing);
  [[nodiscard]] asio::awaitable<bool> operate(Endpoint endpoint, Request request, Framing framing);
  [[nodiscard]] asio::awaitable<bool> deliver(Outbox& outbox, Reply& reply, Framing framing,
                                              Duration first_silence);
  /// Sends an answer in one piece, after white space if it takes long. A failure after that white
  /// space has status 200, so its body is broken off.
  [[nodiscard]] asio::awaitable<bool> deliver_whole(Outbox& outbox, const Reply& reply,
                                                    Framing framing);
  /// Answers and closes the connection, although the client may still be sending.
  [[nodiscard]] asio::awaitable<void> turn_away(ReceiveFailure failure);
  /// Reads and drops what such a client still sends, for a short time.
  [[nodiscard]] asio::awaitable<void> linger();
  [[nodiscard]] bool has_unread_body() const;

  /// Closes like close(), but also drops unread data that the kernel holds.
  void reset();

  /// Starts to watch for the client hanging up, which breaks the outbox off.
  void begin_exchange(Outbox& outbox);
  void end_exchange();
  /// Reads ahead during an answer, to notice that the client hangs up.
  [[nodiscard]] static asio::awaitable<void> watch(std::shared_ptr<Session> self,
                                                   std::uint64_t exchange);
  enum class ReadAhead { GoOn, Full, HungUp };
  [[nodiscard]] ReadAhead read_ahead();
  /// Answers from the node's own state, without asking the engine or other nodes.
  [[nodiscard]] Response tell(Endpoint endpoint, const Request& request) const;
  [[nodiscard]] Framing framing_of(const Request& request);
  /// Adds the current load, if this is the head of an answer to a proposal.
  void stamp(Framing& framing) const;

  std::shared_ptr<ServerContext> context_;
  Visitor visitor_;
  ConnectionUsage usage_;
  Stream stream_;
  boost::beast::flat_buffer buffer_;
  std::shared_ptr<BodyStream> body_;  // of the current request, if it is a stream
  Outbox* outbox_ = nullptr;          // for the current answer
  Reply* reply_ = nullptr;            // which writes into it; null if it is no chat
  openai::ApiFormat error_format_ = openai::ApiFormat::Chat;  // of the current request
  std::string logged_as_;       // the current request; empty: its failure needs no line
  std::uint64_t exchange_ = 0;  // counts answers, so that a watch notices that its own is over
};

}  // namespace murmur::http
