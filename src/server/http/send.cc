#include "server/http/send.h"

#include <boost/asio/buffer.hpp>
#include <boost/asio/completion_condition.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/error.hpp>
#include <utility>

#include "base/result.h"
#include "server/http/room.h"

namespace murmur::http {

asio::awaitable<bool> send(Stream& stream, std::string_view bytes, ServerContext& context,
                           ConnectionUsage& usage) {
  const Phase before = usage.phase();
  // The kernel takes everything at once, unless the client is slow to read what came before.
  boost::beast::error_code failed;  // async_write fails in the same way
  const std::size_t taken = stream.socket().write_some(asio::buffer(bytes), failed);
  if (taken < bytes.size()) {
    usage.enter(Phase::Reads);
    usage.hold(bytes.size());
    make_room_in_memory(context);
  }
  stream.expires_after(context.limits.send);
  // A completion condition: write everything. Records the client's progress in reading.
  auto progress = [&usage, known = std::size_t{0}](const auto& error, std::size_t written) mutable {
    usage.moved(written - std::exchange(known, written));
    return asio::transfer_all()(error, written);
  };
  const auto [ec, n] =
      co_await asio::async_write(stream, asio::buffer(bytes.substr(taken)), progress, kNoThrow);
  usage.enter(before);
  co_return !ec;
}

Duration first_silence_for(const Request& request, const ServerContext& context) {
  const std::size_t context_tokens = context.service.status().plan_context_tokens();
  const bool may_overflow =
      !request.is_proposal && context_tokens > 0 && request.body.size() > context_tokens / 2;
  return may_overflow ? context.limits.whole_silence : context.limits.sign_of_life;
}

Outbox::Outbox(asio::any_io_executor executor, std::size_t bytes_max,
               std::function<void()> on_overflow)
    : bytes_max_(bytes_max),
      on_overflow_(std::move(on_overflow)),
      timer_(std::move(executor)) {}

void Outbox::append(std::string_view before, std::string_view part, std::string_view after) {
  if (ended_ || broken_) { return; }
  if (waiting_.size() > bytes_max_) {
    break_off();
    on_overflow_();
    return;
  }
  started_ = true;
  waiting_ += before;
  waiting_ += part;
  waiting_ += after;
  wake();
}

void Outbox::end() {
  if (broken_) { return; }
  ended_ = true;
  wake();
}

void Outbox::end(Response whole) {
  MURMUR_ASSERT(!started_);
  if (ended_) { return; }
  whole_ = std::move(whole);
  end();
}

void Outbox::break_off() {
  broken_ = true;
  waiting_.clear();
  wake();
}

void Outbox::wake() {
  woken_ = true;
  if (on_wake_) { on_wake_(); }
  if (suspended_) {
    suspended_ = false;
    timer_.cancel();
  }
}

asio::awaitable<void> Outbox::wait(Clock::time_point until) {
  // Every event since the last wait() has set woken_, and nothing can happen between this test and
  // the suspension, because there is only one thread. So no wake-up is lost.
  if (!woken_) {
    timer_.expires_at(until);
    suspended_ = true;
    co_await timer_.async_wait(kNoThrow);
    suspended_ = false;
  }
  woken_ = false;
}

void Outbox::take(std::string& into) {
  into.clear();
  into.swap(waiting_);
}

}  // namespace murmur::http
