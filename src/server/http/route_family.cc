#include "server/http/route_family.h"

#include <utility>

#include "server/http/send.h"
#include "server/http/session.h"

namespace murmur::http {

FamilyConnection::FamilyConnection(Session& session, Framing framing)
    : session_(session),
      framing_(std::move(framing)),
      signal_(std::make_shared<Outbox>(session.stream_.get_executor(), 0, [] {})) {}

ServerContext& FamilyConnection::context() { return *session_.context_; }

asio::awaitable<bool> FamilyConnection::respond(Response response) {
  return session_.respond(std::move(response), framing_);
}

asio::awaitable<bool> FamilyConnection::begin(std::string_view content_type,
                                              std::string_view more_headers) {
  return write(stream_head(framing_, content_type, length_header_ + std::string(more_headers)));
}

void FamilyConnection::announce(std::uint64_t bytes) {
  length_header_ = "Content-Length: " + std::to_string(bytes) + "\r\n";
  framing_.http_1_0 = true;  // no chunks
}

asio::awaitable<bool> FamilyConnection::send(std::string_view bytes) {
  std::string chunk;
  if (!bytes.empty() && !framing_.head_only) { append_stream_data(chunk, bytes, framing_); }
  return write(std::move(chunk));
}

asio::awaitable<bool> FamilyConnection::end() {
  std::string last;
  if (!framing_.head_only) { append_stream_end(last, framing_); }
  const bool written = co_await write(std::move(last));
  co_return written&& framing_.keep_alive;
}

asio::awaitable<bool> FamilyConnection::write(std::string bytes) {
  if (bytes.empty()) { co_return true; }
  co_return co_await http::send(session_.stream_, bytes, *session_.context_, session_.usage_);
}

std::function<void()> FamilyConnection::waker() {
  return [weak = std::weak_ptr(signal_)] {
    if (const auto signal = weak.lock()) { signal->wake(); }
  };
}

asio::awaitable<bool> FamilyConnection::wait(Clock::time_point until) {
  if (session_.usage_.phase() == Phase::Gone) { co_return false; }
  session_.begin_exchange(*signal_);
  co_await signal_->wait(until);
  session_.end_exchange();
  co_return !signal_->broken();
}

}  // namespace murmur::http
