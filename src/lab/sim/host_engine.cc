#include "lab/sim/host_engine.h"

#include <algorithm>

#include "base/result.h"
#include "lab/sim/faults.h"

namespace murmur::sim {

namespace {

Duration stretched(Duration alone, double slower) {
  if (slower == 1.0) { return alone; }
  return Duration(static_cast<std::int64_t>(static_cast<double>(alone.count()) * slower));
}
Duration shrunk(Duration passed, double slower) {
  if (slower == 1.0) { return passed; }
  return Duration(static_cast<std::int64_t>(static_cast<double>(passed.count()) / slower));
}

Duration left_of(const Engine::Running& job, const Slowdown& slower) {
  return stretched(job.reading_left, slower.reading) + stretched(job.writing_left, slower.writing);
}

}  // namespace

Slowdown Engine::slowdown() const {
  const Slowdown slower = model_->slowdown_of(running_.size());
  return {factor_ * slower.reading, factor_ * slower.writing};
}

void Engine::pass_until(Instant now) {
  if (!running_.empty() && factor_ > 0) {
    const Slowdown slower = slowdown();
    for (Running& job : running_) { advance(job, now - passed_, slower); }
  }
  passed_ = now;
}

void Engine::advance(Running& job, Duration passed, const Slowdown& slower) const {
  if (job.reading_left > Duration::zero()) {
    const Duration reading = stretched(job.reading_left, slower.reading);
    if (passed < reading) {
      job.reading_left -= shrunk(passed, slower.reading);
      return;
    }
    job.reading_left = Duration::zero();
    job.writes_since = passed_ + reading;
    passed -= reading;
  }
  job.writing_left = std::max(job.writing_left - shrunk(passed, slower.writing), Duration::zero());
}

void Engine::start(Instant now, const Running& job) {
  pass_until(now);
  running_.push_back(job);
}

Engine::Running Engine::end(Instant now, JobId job) {
  pass_until(now);
  const auto found = std::ranges::find(running_, job, &Running::job);
  MURMUR_ASSERT(found != running_.end());
  const Running ended = *found;
  running_.erase(found);
  return ended;
}

void Engine::slow_down(Instant now, double factor) {
  pass_until(now);
  factor_ = factor;
}

std::optional<Engine::Next> Engine::next() const {
  if (running_.empty() || factor_ == 0) { return std::nullopt; }
  const Slowdown slower = slowdown();
  const auto left = [&](const Running& job) { return left_of(job, slower); };
  const auto first = std::ranges::min_element(running_, {}, left);
  return Next{passed_ + left(*first), first->job};
}

void HostEngine::start(Instant now, JobId job, queueing::JobClass job_class,
                       std::uint32_t prompt_tokens, const prompt::Prompt* prompt) {
  const bool caches = model_->reads_ahead && prompt != nullptr;
  const std::uint32_t new_tokens = prompt_tokens - (caches ? cache_.tokens_known(*prompt) : 0);
  const Effort effort = model_->draw({job_class, new_tokens, jobs_started_++}, rng_);
  if (caches && job_class == queueing::JobClass::Read) {
    readings_.push_back({job, *prompt, new_tokens, effort.reading});
  }
  engine_.start(now, {job, job_class, effort.reading, effort.writing, prompt_tokens,
                      effort.completion_tokens, now, now});
  has_changed_ = true;
}

/// Ends a job, early or not. If it read ahead, the cache keeps what it has read.
Engine::Running HostEngine::end(Instant now, JobId job) {
  const Engine::Running ended = engine_.end(now, job);
  const auto reading = std::ranges::find(readings_, job, &Reading::job);
  if (reading == readings_.end()) { return ended; }
  const double share_left =
      to_seconds(ended.reading_left) / to_seconds(std::max(reading->time, Duration(1)));
  const auto unread = static_cast<std::uint32_t>(share_left * reading->new_tokens);
  cache_.keep(std::move(reading->prompt), ended.prompt_tokens - unread);
  readings_.erase(reading);
  return ended;
}

bool HostEngine::cancel(Instant now, JobId job) {
  const auto& running = engine_.running();
  const bool runs = std::ranges::find(running, job, &Engine::Running::job) != running.end();
  if (!runs) { return false; }
  end(now, job);
  has_changed_ = true;
  return true;
}

std::vector<Engine::Running> HostEngine::lose_all() {
  std::vector<Engine::Running> running = engine_.running();
  engine_.clear();
  cache_.clear();
  readings_.clear();
  has_changed_ = true;
  return running;
}

void HostEngine::update_speed(Instant now) {
  const double slow = slow_ > 0 ? kSlowFactor : 1;
  engine_.slow_down(now, stuck_ > 0 ? 0 : slow);
  has_changed_ = true;
}

std::optional<HostEngine::Due> HostEngine::next_due() {
  has_changed_ = false;
  ++epoch_;
  const auto next = engine_.next();
  if (!next) { return std::nullopt; }
  return Due{next->at, epoch_};
}

std::optional<Engine::Running> HostEngine::end_next(Instant now, std::uint64_t epoch) {
  if (epoch != epoch_) { return std::nullopt; }
  has_changed_ = true;
  return end(now, engine_.next()->job);
}

}  // namespace murmur::sim
