#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "lab/sim/check_batches.h"
#include "lab/sim/check_calls.h"
#include "lab/sim/checker.h"
#include "lab/sim/experiment.h"
#include "lab/sim/world.h"

namespace murmur::sim {

/// Checks all promises of a world, and stops it if one is broken.
class Checkers final : public Observer {
 public:
  /// Create it before anything happens in the world, which must outlive it. The plans of the
  /// prompts should ask for traces (with_traces).
  Checkers(World& world, const WorldOptions& options);

  /// Checks the last promise: after the last prompt and the last fault, everything ends within
  /// `patience`. Runs the world for this, but not beyond `until`, and does not report what is cut
  /// off there.
  void drain(Duration patience, Instant until = Instant::never());

  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

  void on_step(const Step& step) override;
  void on_submitted(std::size_t host, RequestId request) override;
  void on_called(std::size_t host, CallId call, std::size_t peer, RequestId request) override;
  void on_completed(const Completion& completion) override;
  void on_crash(Instant at, std::size_t host) override;
  void on_batch(const BatchNews& news) override;

 private:
  void add(std::unique_ptr<Checker> checker);
  void look();
  [[nodiscard]] std::size_t open_batches() const;
  [[nodiscard]] bool drained() const;

  World& world_;
  bool gossips_;
  CheckCalls* calls_ = nullptr;  // owned by checkers_
  CheckTasks* tasks_ = nullptr;  // likewise
  std::vector<std::unique_ptr<Checker>> checkers_;
  std::optional<Violation> violation_;
};

/// Returns the same options, with plans that ask for the traces that CheckProposals reads, and
/// nodes that report their tasks to CheckTasks. Nothing else changes.
[[nodiscard]] ExperimentOptions with_traces(ExperimentOptions options);

/// Returns how long everything may take to end after the horizon. By then, the load may have been
/// several times what the nodes can do, and engines may have been ten times slower.
[[nodiscard]] Duration drain_patience(const ExperimentOptions& options);

}  // namespace murmur::sim
