#include "engine_threads.h"

#include <ggml-impl.h>
#include <murmur_hooks.h>

#include <algorithm>
#include <atomic>
#include <string_view>
#include <utility>

#include "hooks.h"

namespace murmur {
namespace {

/// A graph is computed in pieces, so that a step that began with too many threads soon gets fewer.
/// With too many, each operation takes milliseconds instead of microseconds, and a long prompt
/// takes seconds anyway. Pieces grow until the cost of starting one is negligible.
constexpr int kFirstPiece = 32;  // operations
constexpr auto kPieceMin = std::chrono::milliseconds(2);
/// After a longer pause the engine keeps its last number of threads: the observation since then may
/// be outdated.
constexpr auto kPause = std::chrono::seconds(1);
/// With one for each number of threads, 128 cores would have 8,000 threads.
constexpr std::size_t kPoolsMax = 4;

/// Returns the operation before which a piece ends. ggml computes a norm together with the next
/// operation.
int end_of_piece(ggml_cgraph* graph, int begin, int length) {
  const int nodes = ggml_graph_n_nodes(graph);
  int end = std::min(begin + length, nodes);
  while (end < nodes && ggml_graph_node(graph, end - 1)->op == GGML_OP_RMS_NORM) { ++end; }
  return end;
}

EngineThreads& on_this_device() {
  static engine::CoreUse use;
  // Never destroyed: a thread may still compute while the process ends.
  static auto* const threads = new EngineThreads(
      engine::ThreadPolicy(use.cores(), use.spare_cores()), [] { return use.observe(); },
      std::chrono::milliseconds(100));
  return *threads;
}

std::atomic<EngineThreads*> in_use = nullptr;
std::atomic<bool> are_fixed = false;

thread_local const OwnGraphs::Compute* own_graphs = nullptr;

ggml_status compute_graph(ggml_cgraph* graph, ggml_cplan* plan) {
  return own_graphs != nullptr ? (*own_graphs)(graph, plan) : compute_on_free_cores(graph, plan);
}

}  // namespace

ggml_status compute_on_free_cores(ggml_cgraph* graph, ggml_cplan* plan) {
  if (are_fixed) { return ggml_graph_compute(graph, plan); }
  EngineThreads* const chosen = in_use;
  ggml_cplan own = *plan;  // the next part of the graph may have more threads again
  return (chosen != nullptr ? *chosen : on_this_device()).compute(graph, &own);
}

OwnGraphs::OwnGraphs(Compute compute) : compute_(std::move(compute)) { own_graphs = &compute_; }
OwnGraphs::~OwnGraphs() { own_graphs = nullptr; }
bool OwnGraphs::exists() { return own_graphs != nullptr; }

void compute_with(EngineThreads& threads) { in_use = &threads; }

std::string take_value(int& argc, char** argv, std::string_view name) {
  std::string value;
  for (const std::string_view flag : std::vector(argv, argv + argc)) {
    if (flag.starts_with(name) && take_switch(argc, argv, flag)) {
      value = flag.substr(name.size());
    }
  }
  return value;
}

bool take_switch(int& argc, char** argv, std::string_view flag) {
  const auto rest = static_cast<int>(std::remove(argv, argv + argc, flag) - argv);
  return std::exchange(argc, rest) != rest;
}

void take_fixed_threads(int& argc, char** argv) {
  are_fixed = take_switch(argc, argv, "--fixed-threads");
}

EngineThreads::EngineThreads(engine::ThreadPolicy policy, Observe observe,
                             std::chrono::nanoseconds interval)
    : policy_(policy),
      observe_(std::move(observe)),
      interval_(interval) {}

EngineThreads::~EngineThreads() {
  for (const Pool& pool : pools_) { ggml_threadpool_free(pool.pool); }
}

/// A thread that a graph does not need spins for a while before it sleeps. So there is a pool for
/// each of the latest numbers of threads, and all but one are paused.
ggml_threadpool* EngineThreads::pool_of(int threads) {
  if (!pools_.empty() && pools_.back().threads == threads) { return pools_.back().pool; }
  if (!pools_.empty()) { ggml_threadpool_pause(pools_.back().pool); }
  const auto known = std::find_if(pools_.begin(), pools_.end(),
                                  [&](const Pool& pool) { return pool.threads == threads; });
  if (known != pools_.end()) {
    std::rotate(known, known + 1, pools_.end());
    return pools_.back().pool;
  }
  if (pools_.size() == kPoolsMax) {
    ggml_threadpool_free(pools_.front().pool);
    pools_.erase(pools_.begin());
  }
  ggml_threadpool_params params = ggml_threadpool_params_default(threads);
  return pools_.emplace_back(Pool{threads, ggml_threadpool_new(&params)}).pool;
}

void EngineThreads::observe() {
  const Clock::time_point now = Clock::now();
  const bool paused = now - computed_at_ > kPause;
  if (!paused && now - observed_at_ < interval_) { return; }
  observed_at_ = now;
  const auto seen = observe_();
  if (seen && !paused) { policy_.observe(seen->elapsed, seen->others); }
}

ggml_status EngineThreads::compute(ggml_cgraph* graph, ggml_cplan* plan) {
  const std::unique_lock lock(computing_, std::try_to_lock);
  if (!lock) { return ggml_graph_compute(graph, plan); }
  const int threads_max = plan->n_threads;
  int length = kFirstPiece;
  observe();
  for (int begin = 0; begin < ggml_graph_n_nodes(graph);) {
    const int end = end_of_piece(graph, begin, length);
    ggml_cgraph piece = ggml_graph_view(graph, begin, end);
    plan->n_threads = std::min(threads_max, static_cast<int>(policy_.threads()));
    plan->threadpool = pool_of(plan->n_threads);
    const Clock::time_point began = Clock::now();
    const ggml_status status = ggml_graph_compute(&piece, plan);
    if (status != GGML_STATUS_SUCCESS) { return status; }
    computed_at_ = Clock::now();
    if (computed_at_ - began < kPieceMin) { length *= 2; }
    observe();
    begin = end;
  }
  return GGML_STATUS_SUCCESS;
}

void install_graph_hook() { hooks::compute_graph.set(compute_graph); }

}  // namespace murmur
