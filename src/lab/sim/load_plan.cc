#include "lab/sim/load_plan.h"

#include <algorithm>

#include "base/result.h"
#include "base/rng.h"
#include "lab/sim/interval.h"
#include "lab/sim/stability.h"
#include "lab/sim/time_average.h"

namespace murmur::sim {
namespace {

constexpr std::size_t kServiceTimesMin = 1000;
/// As many as a script of the engine can hold; after that, it begins again.
constexpr double kServiceTimesMax = 5e5;

/// Returns more than the expected jobs of a run, to allow for chance.
std::size_t service_times_of(const LoadPlan& plan) {
  const double expected = plan.arrival_rate_per_s * to_seconds(plan.horizon) *
                          static_cast<double>(jobs_per_prompt(plan));
  return std::max(kServiceTimesMin,
                  static_cast<std::size_t>(std::min(kServiceTimesMax, 2 * expected)));
}

std::vector<Instant> draw_user_arrivals(const LoadPlan& plan, Rng rng) {
  std::vector<Instant> arrivals;
  const Duration gap_mean = from_seconds(1 / plan.arrival_rate_per_s);
  const Instant end(plan.horizon);
  for (Instant at = Instant() + rng.exponential(gap_mean); at < end;
       at = at + rng.exponential(gap_mean)) {
    arrivals.push_back(at);
  }
  return arrivals;
}

}  // namespace

LoadSchedule draw_schedule(const LoadPlan& plan, const std::vector<Distribution>& service,
                           std::uint64_t seed) {
  MURMUR_ASSERT(plan.nodes >= 1);
  MURMUR_ASSERT(plan.arrival_rate_per_s > 0);
  MURMUR_ASSERT(plan.warmup < plan.horizon);
  MURMUR_ASSERT(service.size() == 1 || service.size() == plan.nodes);
  LoadSchedule schedule;
  Rng rng(seed);
  for (std::size_t node = 0; node < plan.nodes; ++node) {
    schedule.arrivals.push_back(draw_user_arrivals(plan, rng.split()));
    Rng services = rng.split();
    auto& times = schedule.service_times.emplace_back(service_times_of(plan));
    const Distribution& law = service[node % service.size()];
    for (Duration& time : times) { time = from_seconds(law.draw(services)); }
  }
  return schedule;
}

std::size_t jobs_per_prompt(const LoadPlan& plan) {
  return jobs_per_prompt(RunShape{plan.layers, plan.fan_out});
}

double arrival_rate_for(const LoadPlan& plan, double rho, double service_mean_s) {
  MURMUR_ASSERT(rho > 0);
  MURMUR_ASSERT(service_mean_s > 0);
  return rho / (service_mean_s * static_cast<double>(jobs_per_prompt(plan)));
}

namespace {

/// Returns the total seconds that prompts spent in the system within this time.
double prompt_seconds(const std::vector<LoadPrompt>& prompts, Instant from, Instant until) {
  double seconds = 0;
  for (const LoadPrompt& prompt : prompts) {
    const Duration within = std::min(prompt.ended_at, until) - std::max(prompt.asked_at, from);
    seconds += std::max(0.0, to_seconds(within));
  }
  return seconds;
}

void add_prompts(const LoadPlan& plan, const LoadObservation& seen, LoadFigures& figures) {
  const Instant from(plan.warmup);
  const Instant until(plan.horizon);
  Samples latencies;
  for (const LoadPrompt& prompt : seen.prompts) {
    if (prompt.asked_at < from || prompt.asked_at >= until) { continue; }
    ++figures.prompts;
    if (prompt.answered) { latencies.add(to_seconds(prompt.ended_at - prompt.asked_at)); }
  }
  figures.answered = latencies.count();
  figures.latency_s = latencies.mean();
  figures.latency_p50_s = latencies.percentile(0.5);
  figures.latency_p99_s = latencies.percentile(0.99);
  const double node_seconds = to_seconds(until - from) * static_cast<double>(plan.nodes);
  figures.prompts_in_system = prompt_seconds(seen.prompts, from, until) / node_seconds;
  const auto jobs = static_cast<double>(figures.prompts * jobs_per_prompt(plan));
  figures.offered_load = jobs * seen.service_mean_s / node_seconds;
}

void add_queues(const LoadPlan& plan, const LoadObservation& seen, LoadFigures& figures) {
  const Instant until(plan.horizon);
  TimeAverage jobs(Instant(plan.warmup), until);
  TimeAverage busy(Instant(plan.warmup), until);
  std::vector<QueueSample> last(plan.nodes);
  std::size_t waiting = 0;
  std::size_t running = 0;
  for (const QueueSample& sample : seen.samples) {
    QueueSample& before = last.at(sample.node);
    waiting += sample.waiting - before.waiting;
    running += sample.running - before.running;
    before = sample;
    const auto nodes = static_cast<double>(plan.nodes);
    jobs.set(sample.at, static_cast<double>(waiting + running) / nodes);
    busy.set(sample.at, static_cast<double>(running) / nodes);
  }
  figures.queue = jobs.mean();
  figures.measured_load = busy.mean();
  figures.growth_per_s = jobs.growth_per_s();
}

}  // namespace

LoadFigures figures_of(const LoadPlan& plan, const LoadObservation& seen) {
  MURMUR_ASSERT(plan.warmup + std::chrono::microseconds(1) <= plan.horizon);
  LoadFigures figures;
  add_prompts(plan, seen, figures);
  add_queues(plan, seen, figures);
  return figures;
}

}  // namespace murmur::sim
