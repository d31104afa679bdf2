#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "lab/sim/engine_model.h"
#include "node/queueing/job_class.h"

namespace murmur::sim {

/// The engine of one host at work. Its running jobs share it, and slow each other down.
class Engine {
 public:
  /// `model` must outlive it.
  explicit Engine(const EngineModel& model) : model_(&model) {}

  struct Running {
    JobId job;
    queueing::JobClass job_class;
    // The times that are left if the job ran alone: first it reads, then it writes.
    Duration reading_left;
    Duration writing_left;
    std::uint32_t prompt_tokens;
    std::uint32_t completion_tokens;
    Instant since;
    Instant writes_since;  // or `since` as long as it reads
  };
  void start(Instant now, const Running& job);
  /// Requires that it runs.
  Running end(Instant now, JobId job);
  [[nodiscard]] const std::vector<Running>& running() const { return running_; }
  /// Forgets all jobs.
  void clear() { running_.clear(); }

  /// Makes the engine `factor` times slower than its model from now on; 0 stops it.
  void slow_down(Instant now, double factor);

  /// The job that ends next, and when, if nothing else happens. There is none while the engine is
  /// stopped.
  struct Next {
    Instant at;
    JobId job;
  };
  [[nodiscard]] std::optional<Next> next() const;

 private:
  void pass_until(Instant now);
  void advance(Running& job, Duration passed, const Slowdown& slower) const;
  [[nodiscard]] Slowdown slowdown() const;

  const EngineModel* model_;
  std::vector<Running> running_;  // in order of their start
  Instant passed_;                // the times that are left are as of then
  double factor_ = 1;
};

}  // namespace murmur::sim
