#pragma once

#include <ggml-cpu.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "engine/core_use.h"

namespace murmur {

/// Computes ggml's graphs on the cores that other programs leave free. The processor's backend
/// calls it through a hook (hooks.h), so it applies to every model in llama.cpp's server and to RPC
/// workers. A graph never gets more threads than it was planned for.
class EngineThreads {
 public:
  /// Returns the use of the cores by other programs since the last call.
  using Observe = std::function<std::optional<engine::CoreUse::Observation>()>;

  /// `interval` is the shortest time between two observations.
  EngineThreads(engine::ThreadPolicy policy, Observe observe, std::chrono::nanoseconds interval);
  ~EngineThreads();
  EngineThreads(const EngineThreads&) = delete;
  EngineThreads& operator=(const EngineThreads&) = delete;

  ggml_status compute(ggml_cgraph* graph, ggml_cplan* plan);

 private:
  using Clock = std::chrono::steady_clock;
  struct Pool {
    int threads;
    ggml_threadpool* pool;
  };

  void observe();
  ggml_threadpool* pool_of(int threads);

  engine::ThreadPolicy policy_;
  Observe observe_;
  std::chrono::nanoseconds interval_;
  std::mutex computing_;
  Clock::time_point observed_at_;
  Clock::time_point computed_at_;  // when the last piece of a graph ended
  std::vector<Pool> pools_;        // the latest one is at the end and awake; the others are paused
};

/// Computes all graphs of this process with `threads`, which must outlive them. By default the
/// graphs use the threads that suit the device's current load.
void compute_with(EngineThreads& threads);

/// Removes the flag --fixed-threads from the engine's arguments. If it was there, every graph gets
/// all the threads that it was planned for. Attention rounds differently with each number of
/// threads, so reproducible measurements need a fixed one.
void take_fixed_threads(int& argc, char** argv);

}  // namespace murmur
