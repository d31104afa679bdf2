#pragma once

#include <ggml-cpu.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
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

/// Removes a flag from the arguments, and returns whether it was there.
bool take_switch(int& argc, char** argv, std::string_view flag);
/// Does the same for a flag that begins with `name`, such as "--mtp=", and returns the rest of it.
std::string take_value(int& argc, char** argv, std::string_view name);

ggml_status compute_on_free_cores(ggml_cgraph* graph, ggml_cplan* plan);

/// While it lives, its function gets this thread's graphs. A thread has at most one.
class OwnGraphs {
 public:
  using Compute = std::function<ggml_status(ggml_cgraph*, ggml_cplan*)>;
  explicit OwnGraphs(Compute compute);
  ~OwnGraphs();
  OwnGraphs(const OwnGraphs&) = delete;
  OwnGraphs& operator=(const OwnGraphs&) = delete;
  [[nodiscard]] static bool exists();

 private:
  Compute compute_;
};

}  // namespace murmur
