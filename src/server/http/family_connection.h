#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "server/http/outbox.h"
#include "server/http/route_family.h"

namespace murmur::http {

class Session;

/// Lends a session to a family of routes, for one request.
class FamilyConnection final : public Connection {
 public:
  /// `next_family` is the index of the first family that pass_on() asks.
  FamilyConnection(Session& session, Framing framing, std::size_t next_family);

  [[nodiscard]] ServerContext& context() override;
  [[nodiscard]] asio::awaitable<bool> respond(Response response) override;
  [[nodiscard]] asio::awaitable<bool> pass_on(Request request) override;
  [[nodiscard]] asio::awaitable<bool> begin(std::string_view content_type,
                                            std::string_view more_headers) override;
  void announce(std::uint64_t bytes) override;
  [[nodiscard]] asio::awaitable<bool> send(std::string_view bytes) override;
  [[nodiscard]] asio::awaitable<bool> end() override;
  [[nodiscard]] std::function<void()> waker() override;
  [[nodiscard]] asio::awaitable<bool> wait(Clock::time_point until) override;

 private:
  [[nodiscard]] asio::awaitable<bool> write(std::string bytes);

  Session& session_;
  Framing framing_;
  std::size_t next_family_;
  std::string length_header_;
  std::shared_ptr<Outbox> signal_;  // holds no bytes: it only wakes and breaks
};

}  // namespace murmur::http
