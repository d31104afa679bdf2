#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "base/time.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// Runs the batches of one node as a deterministic state machine: it decides which line goes to
/// which member, and which answer is a line's result. It sees no text of a request, and holds a
/// window of each batch, whose size depends on the members' slots and not on the batch.
class Pump {
 public:
  Pump();
  Pump(const Pump&) = delete;
  Pump& operator=(const Pump&) = delete;
  ~Pump();

  /// Takes one fact and appends what should happen to `out`. Requires that `now` is not earlier
  /// than in the step before.
  void step(Instant now, const Fact& fact, Orders& out);
  /// Returns when TimeCame is due: after the last step, or Instant::never().
  [[nodiscard]] Instant next_deadline() const;

  /// Returns nothing if the batch is not open.
  [[nodiscard]] std::optional<Progress> progress(Instant now, BatchId batch) const;
  /// Returns how many batches are open.
  [[nodiscard]] std::size_t size() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace murmur::batch
