#include "lab/sim/checkers.h"

#include <string>
#include <utility>

#include "lab/sim/check_batches.h"
#include "lab/sim/check_calls.h"
#include "lab/sim/check_proposals.h"
#include "lab/sim/check_requests.h"

namespace murmur::sim {

Checkers::Checkers(World& world, const WorldOptions& options)
    : world_(world),
      gossips_(options.gossip.has_value()) {
  add(std::make_unique<CheckRequests>(options.nodes));
  add(std::make_unique<CheckOrder>(options.nodes));
  add(std::make_unique<CheckShares>(options.nodes, options.slots, options.queue_limits));
  add(std::make_unique<CheckProposals>(options.nodes));
  add(std::make_unique<CheckCancelled>(options.nodes));
  auto calls = std::make_unique<CheckCalls>(options.nodes);
  calls_ = calls.get();
  add(std::move(calls));
  auto tasks = std::make_unique<CheckTasks>(options.nodes);
  tasks_ = tasks.get();
  add(std::move(tasks));
  if (const Batches* const batches = world.batches()) {
    add(std::make_unique<CheckBatches>(options.nodes, batches->load()));
  }
  // This one comes last, because it may stop the process.
  add(std::make_unique<CheckBounds>(options.nodes, options.slots, options.queue_limits));
  world.observe(*this);
}

void Checkers::add(std::unique_ptr<Checker> checker) { checkers_.push_back(std::move(checker)); }

void Checkers::look() {
  for (const auto& checker : checkers_) {
    if (violation_ || !checker->violation()) { continue; }
    violation_ = checker->violation();
    world_.stop();
  }
}

void Checkers::on_step(const Step& step) {
  for (const auto& checker : checkers_) {
    if (violation_) { return; }
    checker->on_step(step);
    look();
  }
}

void Checkers::on_submitted(std::size_t host, RequestId request) {
  for (const auto& checker : checkers_) { checker->on_submitted(host, request); }
  look();
}

void Checkers::on_called(std::size_t host, CallId call, std::size_t peer, RequestId request) {
  for (const auto& checker : checkers_) { checker->on_called(host, call, peer, request); }
}

void Checkers::on_completed(const Completion& completion) {
  for (const auto& checker : checkers_) { checker->on_completed(completion); }
  look();
}

void Checkers::on_crash(Instant at, std::size_t host) {
  for (const auto& checker : checkers_) { checker->on_crash(at, host); }
  look();
}

void Checkers::on_batch(const BatchNews& news) {
  for (const auto& checker : checkers_) { checker->on_batch(news); }
  look();
}

std::size_t Checkers::open_batches() const {
  return world_.batches() == nullptr ? 0 : world_.batches()->open();
}

bool Checkers::drained() const {
  if (open_batches() > 0) { return false; }
  if (world_.open_prompts() > 0 || world_.jobs() > 0 || !calls_->settled()) { return false; }
  for (std::size_t host = 0; host < world_.nodes(); ++host) {
    if (world_.is_down(host) || !world_.core(host).idle()) { return false; }
  }
  return true;
}

void Checkers::drain(Duration patience, Instant until) {
  const Instant end = world_.now() + patience;
  // Gossip never ends. Without it, everything on the agenda can be awaited.
  while (!violation_ && world_.now() <= end && world_.now() < until) {
    if (gossips_ && drained()) { break; }
    if (!world_.step()) { break; }
  }
  if (violation_ || world_.now() >= until) { return; }
  calls_->judge_end(world_.now());
  if (drained()) { tasks_->judge_end(world_.now()); }
  look();
  if (violation_ || drained()) { return; }
  violation_ = {world_.now(), "drain",
                std::to_string(world_.open_prompts()) + " prompts, " +
 std::to_string(open_batches()) + " batches and " +
                    std::to_string(world_.jobs()) + " jobs have not come to their end"};
}

ExperimentOptions with_traces(ExperimentOptions options) {
  options.plan.trace = moa::TraceLevel::Final;
  options.world.reports_tasks = true;
  return options;
}

Duration drain_patience(const ExperimentOptions& options) {
  return 20 * options.horizon + std::chrono::hours(1);
}

}  // namespace murmur::sim
