#include "lab/sim/swarm.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

#include "base/rng.h"
#include "lab/sim/checkers.h"
#include "lab/sim/expected_load.h"
#include "lab/sim/topology.h"

namespace murmur::sim {
namespace {

/// Returns one of these things, each equally likely.
template <class T, std::size_t kCount>
T one_of(const std::array<T, kCount>& things, Rng& rng) {
  return things[rng.below(kCount)];
}

/// Draws log-uniformly: a number between 1 and 10 is as likely as one between 10 and 100. Requires
/// 0 < low <= high.
double between(double low, double high, Rng& rng) {
  return low * std::exp(std::log(high / low) * rng.uniform01());
}

bool happens(double share, Rng& rng) { return rng.uniform01() < share; }

Duration seconds_between(double low, double high, Rng& rng) {
  return from_seconds(between(low, high, rng));
}

Distribution draw_distribution(double mean, Rng& rng) {
  const std::uint64_t kind = rng.below(3);
  if (kind == 0) { return Distribution::constant(mean); }
  if (kind == 1) { return Distribution::exponential(mean); }
  return Distribution::log_normal(mean, between(0.2, 2, rng));
}

EngineModel draw_engine(Rng& rng) {
  EngineModel engine;
  if (happens(0.25, rng)) {
    const double prefill = between(50, 2000, rng);
    const double decode = between(5, 100, rng);
    engine.tokens = TokenProfile{{prefill, prefill * 0.6}, {decode, decode * 0.7}};
    engine.service = draw_distribution(between(5, 100, rng), rng);
    engine.reads_ahead = happens(0.7, rng);
    return engine;
  }
  engine.service = draw_distribution(between(0.05, 3, rng), rng);
  if (happens(0.3, rng)) { engine.refine_factor = between(0.5, 3, rng); }
  if (happens(0.3, rng)) { engine.aggregate_factor = between(0.5, 3, rng); }
  if (happens(0.3, rng)) { engine.slowdown = {1, between(1, 2, rng)}; }
  return engine;
}

moa::Plan draw_plan(std::size_t nodes, Rng& rng) {
  moa::Plan plan;
  // The paper's strategy is drawn twice as often as each of the others.
  std::vector<const moa::Strategy*> all(moa::kStrategies.begin(), moa::kStrategies.end());
  std::erase_if(all, [](const moa::Strategy* it) { return it->reads_documents; });
  const std::uint64_t strategy = rng.below(all.size() + 1);
  if (strategy == 0) {
    plan.strategy = moa::Strategy::kMoa;
  } else {
    plan.strategy = *all[strategy - 1];
  }
  plan.choice = one_of(
      std::array{moa::PeerChoice::Uniform, moa::PeerChoice::Capacity, moa::PeerChoice::Distinct},
      rng);
  // Rarely without layers: most of what can go wrong is between nodes.
  if (happens(0.9, rng)) {
    plan.layers = static_cast<std::uint32_t>(1 + rng.below(3));
  } else {
    plan.layers = 0;
  }
  const auto others = std::min<std::size_t>(nodes - 1, 5);
  plan.fan_out =
      others > 0 && happens(0.9, rng) ? static_cast<std::uint32_t>(1 + rng.below(others)) : 0;
  plan.layer_deadline = happens(0.5, rng) ? Duration::max() : seconds_between(1, 60, rng);
  if (happens(0.25, rng)) { plan.deadline = seconds_between(1, 60, rng); }
  plan.streams = happens(0.5, rng);
  plan.wants_verdict = plan.streams;
  plan.wait_for_all = happens(0.1, rng);
  if (plan.strategy.takes_samples) {
    // Sometimes more than the scheduler's window.
    plan.samples = static_cast<std::uint32_t>(between(1, happens(0.1, rng) ? 150 : 12, rng));
  }
  if (plan.strategy.takes_aggregator && happens(0.4, rng)) {
    plan.aggregator = moa::Aggregator::Strongest;
  }
  return plan;
}

NetworkModel draw_network(Rng& rng) {
  NetworkModel network;
  switch (rng.below(3)) {
    case 0:
      network = *network_profile(
          one_of(std::array<std::string_view, 4>{"lan", "wifi", "wan", "edge-lte"}, rng));
      break;
    case 1: network.latency_s = draw_distribution(between(0.0001, 0.5, rng), rng); break;
    default: break;  // a network without any delay: everything happens at once
  }
  if (happens(0.3, rng)) { network.loss = between(0.01, 0.3, rng); }
  if (happens(0.3, rng)) { network.duplication = between(0.01, 0.3, rng); }
  if (happens(0.3, rng)) { network.reordering = between(0.01, 0.5, rng); }
  if (happens(0.3, rng)) { network.breaks = between(0.001, 0.2, rng); }
  if (happens(0.3, rng)) { network.asymmetry = between(0.1, 10, rng); }
  return network;
}

void draw_peer_discovery(WorldOptions& world, Rng& rng) {
  if (happens(0.4, rng)) {
    world.gossip.emplace();
    return;
  }
  if (world.nodes < 2 || happens(0.6, rng)) { return; }
  if (happens(0.5, rng)) {
    world.topology = ring(world.nodes);
    return;
  }
  const std::size_t degree = 1 + rng.below(world.nodes - 1);
  if (world.nodes * degree % 2 == 0) { world.topology = random_regular(world.nodes, degree, rng); }
}

FaultModel draw_faults_model(Duration horizon, Rng& rng) {
  FaultModel faults;
  if (happens(0.2, rng)) { return faults; }
  const auto rate = [&](double& into) {
    if (happens(0.4, rng)) { into = between(0.3, 6, rng) / to_seconds(horizon); }
  };
  rate(faults.crashes_per_s);
  rate(faults.slow_per_s);
  rate(faults.stuck_per_s);
  rate(faults.engine_crashes_per_s);
  rate(faults.clock_jumps_per_s);
  rate(faults.partitions_per_s);
  faults.partitions_per_s *= 4;  // there is one network, and many nodes
  faults.lasts_mean = seconds_between(0.1, 60, rng);
  return faults;
}

WorldOptions draw_world(std::uint64_t seed, Rng& rng) {
  WorldOptions world;
  world.seed = seed;
  world.keeps_completions = false;
  world.nodes = 1 + rng.below(12);
  world.slots = one_of(std::array<std::size_t, 5>{1, 1, 1, 2, 4}, rng);
  world.engines.resize(1 + rng.below(3));
  for (EngineModel& engine : world.engines) { engine = draw_engine(rng); }
  world.network = draw_network(rng);
  draw_peer_discovery(world, rng);
  world.aggregates = happens(0.6, rng);
  if (happens(0.6, rng)) { world.models = 1 + rng.below(3); }
  world.knows_speeds = happens(0.5, rng);
  if (happens(0.3, rng)) { world.drift_ppm_max = static_cast<std::int64_t>(rng.below(10'000)); }
  if (happens(0.4, rng)) { world.queue_limits.jobs = 1 + rng.below(8); }
  return world;
}

/// Returns about the load of the busiest host. Where no theory tells, it may be the only one that
/// has the best model, and the slowest.
double rough_load(const ExperimentOptions& options) {
  const moa::Plan& plan = options.plan;
  const bool gathers = plan.strategy.takes_samples || plan.aggregator == moa::Aggregator::Strongest;
  if (!gathers || plan.layers == 0) { return corrected_load(options); }
  const WorldOptions& world = options.world;
  const std::size_t users = world.models == 0 ? world.nodes : std::min(world.models, world.nodes);
  const double jobs = plan.strategy.takes_samples ? plan.samples + 1 : 1;
  return std::max(corrected_load(options), mean_rate(options) * static_cast<double>(users) * jobs *
                                               slowest_service_s(options) /
                                               static_cast<double>(world.slots));
}

BatchPlan draw_batch(const ExperimentOptions& options, Rng& rng) {
  const auto some_time = [&] {
    return from_seconds(to_seconds(options.horizon) * rng.uniform01());
  };
  BatchPlan batch{.at = Instant(some_time() / 2)};
  // Often at one host, so that batches share a pump too.
  batch.host = happens(0.5, rng) ? 0 : rng.below(options.world.nodes);
  batch.models =
      one_of(std::array{batch::Models::Agreeing, batch::Models::Any, batch::Models::Best}, rng);
  if (happens(0.2, rng)) { batch.own_share = between(0.05, 1, rng); }
  if (happens(0.3, rng)) {
    batch.all_share = between(0.02, 0.5, rng);
    batch.plan = draw_plan(options.world.nodes, rng);
    batch.plan.layers = std::max(batch.plan.layers, 1U);  // else it is a line for the own model
    batch.plan.samples = std::min(batch.plan.samples, 6U);
  }
  // The slowest member may have to do it all, and the world must still drain in time.
  const double line_s = slowest_service_s(options) * (1 + 10 * batch.all_share);
  const double lines_max = std::clamp(300 / line_s, 2.0, 400.0);
  const double lines_min = batch.models == batch::Models::Agreeing ? lines_max / 2 : 1;
  batch.lines = static_cast<std::uint32_t>(between(lines_min, lines_max, rng));
  if (happens(0.15, rng)) { batch.cancelled_at = batch.at + some_time(); }
  if (happens(0.15, rng)) { batch.expires_at = batch.at + some_time(); }
  return batch;
}

BatchLoad draw_batches(const ExperimentOptions& options, Rng& rng) {
  BatchLoad load;
  if (happens(0.6, rng)) { return load; }
  load.batches.resize(1 + rng.below(3));
  const double horizon_s = to_seconds(options.horizon);
  for (BatchPlan& batch : load.batches) {
    batch = draw_batch(options, rng);
    for (std::uint64_t spells = rng.below(3); spells > 0; --spells) {
      const Instant from = batch.at + seconds_between(0.001, horizon_s, rng);
      load.full_disks.push_back({batch.host, from, from + seconds_between(0.1, horizon_s, rng)});
    }
  }
  load.store_s = draw_distribution(between(0.0005, 0.2, rng), rng);
  load.habits.resize(1 + rng.below(3));
  for (Habit& habit : load.habits) {
    habit = one_of(std::array{Habit::Right, Habit::Right, Habit::Usual, Habit::Random}, rng);
  }
  return load;
}

/// Gives a quarter of the worlds floods, and their queues a limit: the usual one, or one that the
/// owner has set.
void add_floods(std::uint64_t seed, ExperimentOptions& options) {
  Rng rng(seed ^ 0xf100d);
  if (!happens(0.25, rng) || options.plan.samples > 12) { return; }
  queueing::QueueLimits& limits = options.world.queue_limits;
  limits = queueing::limits_for(
      happens(0.6, rng) ? std::nullopt : std::optional<std::size_t>(1 + rng.below(20)), {});
  options.plan.client = polite_client();
  options.floods = draw_floods(options.world.nodes, limits.jobs, options.horizon, rng);
  options.prompts_max += options.floods.size();
}

/// Gives a third of the worlds long outages of engines, and some of those members without a model.
void add_outages(std::uint64_t seed, ExperimentOptions& options) {
  Rng rng(seed ^ 0x1e4dU);
  if (!happens(0.33, rng)) { return; }
  options.faults.outages_per_s = between(0.3, 3, rng) / to_seconds(options.horizon);
  if (happens(0.5, rng)) { options.faults.hosts_without_model = rng.below(options.world.nodes); }
}

}  // namespace

ExperimentOptions draw_swarm(std::uint64_t seed) {
  Rng rng(seed ^ 0x5a72);  // another stream than the world's own
  ExperimentOptions options;
  options.world = draw_world(seed, rng);
  options.plan = draw_plan(options.world.nodes, rng);
  options.arrivals =
      one_of(std::array{ArrivalKind::Poisson, ArrivalKind::Regular, ArrivalKind::Bursty}, rng);
  if (happens(0.5, rng)) { options.prompt_tokens = Distribution::log_normal(100, 1); }
  options.rates_per_s = {1};
  // Relative to what the busiest engine can do: from nearly idle to overloaded.
  const double rate = between(0.05, 2, rng) / rough_load(options);
  options.rates_per_s = {std::min(rate, 50.0)};
  const double per_s = options.rates_per_s.front() * static_cast<double>(options.world.nodes);
  options.horizon = from_seconds(std::clamp(between(100, 500, rng) / per_s, 20.0, 300.0));
  options.prompts_max = options.plan.samples > 12 ? 50 : 500;
  options.faults = draw_faults_model(options.horizon, rng);
  if (happens(0.3, rng)) { options.patience = draw_distribution(between(0.5, 60, rng), rng); }
  Rng for_batches(seed ^ 0xba7cU);
  options.batches = draw_batches(options, for_batches);
  add_floods(seed, options);
  add_outages(seed, options);
  return options;
}

SwarmLife live_checked(const ExperimentOptions& options) {
  SwarmLife life;
  const Duration patience = drain_patience(options);
  Experiment watched(with_traces(options));
  Checkers checkers(watched.world(), options.world);
  watched.run();
  checkers.drain(patience, Instant(options.until));
  life.violation = checkers.violation();
  life.events = watched.world().events();
  life.trace_hash = watched.world().trace_hash();
  if (life.violation) { return life; }
  Experiment again(options);
  again.run();
  // Runs for as many events as the first one.
  while (again.world().events() < life.events && again.world().step()) {}
  if (again.world().trace_hash() != life.trace_hash) {
    life.violation = {again.world().now(), "same_trace", "the same seed lived another life"};
  }
  return life;
}

}  // namespace murmur::sim
