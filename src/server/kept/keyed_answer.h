#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "batches/jobs/stored_keys.h"
#include "server/http/route_family.h"
#include "server/jobs/answer.h"
#include "server/kept/watchers.h"

namespace murmur::http {

inline constexpr std::string_view kReplayedHeaderLine = "Idempotent-Replayed: true\r\n";

/// The answer to a request with an Idempotency-Key. All connections with that key read it, each
/// from its start and at its own pace.
struct KeyedAnswer {
  enum class Phase {
    Opening,  ///< its first connection has not started it yet, and the others wait
    Running,
    Ended,
    Cut,      ///< it grew too long, and is broken off
    Dropped,  ///< it never started; those that waited try for themselves
  };

  jobs::KeyRecord record;  ///< its `answer` grows with a stream
  Phase phase = Phase::Opening;
  std::optional<Response> failure = {};  ///< instead of an answer
  /// Its end is withheld while it is being stored, at most until then: a client that has all of it
  /// must find it after a crash.
  Clock::time_point held_until = {};
  std::size_t last_piece_at = 0;  ///< in a stream
  std::size_t request_bytes = 0;
  Watchers watchers = {};
  std::unique_ptr<PendingAnswer> pending = nullptr;  ///< set while it is Running

  [[nodiscard]] bool is_held() const { return phase == Phase::Ended && Clock::now() < held_until; }
};

/// Sends an answer that is past Opening, in the same way as one without a key. `first_silence` is
/// the longest wait for a stream's head. Returns whether the connection can continue.
[[nodiscard]] asio::awaitable<bool> send_keyed(Connection& connection,
                                               std::shared_ptr<KeyedAnswer> answer, bool is_repeat,
                                               Duration first_silence);

}  // namespace murmur::http
