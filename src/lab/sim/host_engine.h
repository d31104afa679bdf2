#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"
#include "lab/sim/engine_model.h"
#include "lab/sim/prefix_cache.h"
#include "node/queueing/service_times.h"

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

/// The engine of one host: draws how long its jobs take, and has its faults.
class HostEngine {
 public:
  /// `model` must outlive it. `rng` is its own, so that nothing else changes what its jobs take.
  HostEngine(const EngineModel& model, Rng rng) : model_(&model), engine_(model), rng_(rng) {}

  /// `prompt` matters only to an engine that reads ahead, and may be null.
  void start(Instant now, JobId job, queueing::JobClass job_class, std::uint32_t prompt_tokens,
             const prompt::Prompt* prompt = nullptr);
  /// Ends a job early. Returns false if it does not run here.
  bool cancel(Instant now, JobId job);
  /// Loses all jobs and returns them.
  std::vector<Engine::Running> lose_all();

  // Faults. They may overlap: the worst one counts, from update_speed() on.
  void slow_down() { ++slow_; }
  void recover() { --slow_; }
  void get_stuck() { ++stuck_; }
  void come_loose() { --stuck_; }
  void clear_faults() { slow_ = stuck_ = 0; }
  void update_speed(Instant now);

  /// The end of the next job. It is void as soon as next_due() returns another one.
  struct Due {
    Instant at;
    std::uint64_t epoch;
  };
  /// Returns whether next_due() has to be called, because the end of the next job may have changed.
  [[nodiscard]] bool has_changed() const { return has_changed_; }
  [[nodiscard]] std::optional<Due> next_due();
  /// Ends the next job. Returns nothing if the event is void.
  [[nodiscard]] std::optional<Engine::Running> end_next(Instant now, std::uint64_t epoch);

 private:
  /// A running job that reads ahead.
  struct Reading {
    JobId job;
    prompt::Prompt prompt;
    std::uint32_t new_tokens;
    Duration time;  // for these, if it runs alone
  };

  Engine::Running end(Instant now, JobId job);

  const EngineModel* model_;
  Engine engine_;
  Rng rng_;
  PrefixCache cache_;
  std::vector<Reading> readings_;
  std::uint64_t epoch_ = 0;
  std::uint64_t jobs_started_ = 0;
  bool has_changed_ = false;
  std::uint32_t slow_ = 0;  // faults that are under way
  std::uint32_t stuck_ = 0;
};

}  // namespace murmur::sim
