// The cost of simulated runs, with all nodes and the simulator itself.
#include <benchmark/benchmark.h>
#include <malloc.h>

#include <algorithm>

#include "base/result.h"
#include "lab/sim/many_tasks_test_support.h"
#include "lab/sim/world.h"

namespace murmur::sim {
namespace {

/// One run: submission, nine generations, twelve messages each way, the end.
void four_nodes_two_layers_fan_out_three(benchmark::State& state) {
  moa::Plan plan;
  plan.strategy = moa::Strategy::kMoa;
  plan.layers = 2;
  plan.fan_out = 3;
  WorldOptions options;
  options.keeps_completions = false;
  World world(options);
  for (auto _ : state) {
    world.submit(world.now(), 0, plan);
    while (world.step()) {}
  }
  state.counters["events/s"] =
      benchmark::Counter(static_cast<double>(world.events()), benchmark::Counter::kIsRate);
}
BENCHMARK(four_nodes_two_layers_fan_out_three)->Unit(benchmark::kMicrosecond);

std::size_t heap_bytes() {
  const struct mallinfo2 heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

/// Returns the most that the heap grows during a run, as seen between events.
std::size_t peak_bytes_of(const moa::Plan& plan) {
  World world(test::unequal_devices());
  const std::size_t before = heap_bytes();
  std::size_t peak = before;
  world.submit(world.now(), 0, plan);
  while (world.step()) { peak = std::max(peak, heap_bytes()); }
  return peak - before;
}

/// One run of many tasks, on four unequal devices.
void many_tasks(benchmark::State& state) {
  const moa::Plan plan = test::plan_of_tasks(static_cast<std::uint32_t>(state.range(0)));
  while (state.KeepRunning()) {
    World world(test::unequal_devices());
    world.submit(world.now(), 0, plan);
    while (world.step()) {}
    MURMUR_ASSERT(world.completions().at(0).answered);
  }
  state.counters["time/task"] = benchmark::Counter(
      plan.samples, benchmark::Counter::kIsIterationInvariantRate | benchmark::Counter::kInvert);
  state.counters["peak_bytes"] = static_cast<double>(peak_bytes_of(plan));
}
BENCHMARK(many_tasks)->Arg(1'000)->Arg(10'000)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace murmur::sim
