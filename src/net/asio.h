#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

#include "base/time.h"

namespace murmur::net {

namespace asio = boost::asio;
using boost::system::error_code;

/// Makes I/O return errors as values: `const auto [ec, n] = co_await ...`.
inline constexpr auto kNoThrow = asio::as_tuple(asio::use_awaitable);

/// Waits on `timer` until `time` has passed, or until the timer is cancelled.
[[nodiscard]] auto sleep_for(auto& timer, Duration time) {
  timer.expires_after(time);
  return timer.async_wait(kNoThrow);
}

using Clock = std::chrono::steady_clock;

/// Returns the time for state machines that have no clock.
inline Instant steady_time() { return Instant(Clock::now().time_since_epoch()); }

}  // namespace murmur::net
