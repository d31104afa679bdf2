#pragma once

#include <cstdint>

#include "base/time.h"

namespace murmur::queueing {

/// Measures how fast a node's engine reads and writes, in tokens per second; 0 while nothing was
/// measured. The node reports these speeds to others. They are slow averages over its jobs, with
/// one exception: if writing becomes more than twice as slow or fast, that shows after two seconds,
/// while the job still runs.
class TokenSpeeds {
 public:
  /// Records that a running job wrote its next `tokens` in `time`.
  void wrote(std::uint32_t tokens, Duration time);

  /// Records a finished job: what it read before its first token, and what it wrote after it.
  /// Ignores either part if it is too short, because its time is then mostly overhead. Tokens found
  /// in a prompt cache count as read.
  void record(std::uint32_t prompt_tokens, Duration prefill_time, std::uint32_t completion_tokens,
              Duration decode_time);

  [[nodiscard]] double prefill() const { return prefill_; }
  [[nodiscard]] double decode() const { return decode_; }

 private:
  double prefill_ = 0;
  double decode_ = 0;
  std::uint32_t tokens_lately_ = 0;
  Duration time_lately_{0};
};

}  // namespace murmur::queueing
