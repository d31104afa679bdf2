#include "node/job_dispatcher.h"

#include <algorithm>
#include <string>
#include <utility>

#include "answers/prompt/chat_keys.h"
#include "answers/prompt/token_estimate.h"
#include "base/result.h"
#include "base/say.h"
#include "node/wire/load.h"

namespace murmur::node {

std::variant<JobId, Failure> JobDispatcher::offer(Instant now, JobOwner owner,
                                                  queueing::JobClass job_class,
                                                  prompt::Generation&& generation,
                                                  const queueing::Demand& demand, Effects& out) {
  if (engine_ == EngineState::Gone) { return engine_gone(); }
  const JobId id = ids_.next();
  if (!queue_.could_hold(demand.bytes, demand.generations)) {
    return too_large(demand.bytes, demand.generations);
  }
  const auto line =
      job_class == queueing::JobClass::Local ? queueing::Line::Owner : queueing::Line::Common;
  const queueing::Admission admission = queue_.offer(id, job_class, demand, now, line);
  if (const auto* rejected = std::get_if<queueing::Rejected>(&admission)) {
    return Failure{FailureKind::QueueFull, say("queue_full"), rejected->retry_after};
  }
  return remember(now, owner, std::move(generation),
                  {id, job_class, line, queueing::turn_of(demand.client)}, out);
}

std::variant<JobId, Failure> JobDispatcher::offer_reserved(Instant now, JobOwner owner,
                                                           queueing::JobClass job_class,
                                                           prompt::Generation&& generation,
                                                           queueing::Demand reserved,
                                                           queueing::Line line, Effects& out) {
  if (engine_ == EngineState::Gone) { return engine_gone(); }
  const JobId id = ids_.next();
  reserved.generations = prompt::generations_in(generation);
  queue_.push_reserved(id, job_class, reserved, now, line);
  return remember(now, owner, std::move(generation),
                  {id, job_class, line, queueing::turn_of(reserved.client)}, out);
}

std::variant<JobId, Failure> JobDispatcher::start_spare(Instant now, JobOwner owner,
                                                        prompt::Generation&& generation,
                                                        Effects& out) {
  const std::size_t generations = prompt::generations_in(generation);
  const bool has_slot = idle() && !has_background() && spare_.size() < queue_.slots();
  if (!engine_is_ready() || !has_slot || generations > 1) {
    return no_spare_time();
  }
  // So a user does not wait until a large model has read the question.
  std::visit([](auto& some) { some.is_background = true; }, generation);
  const JobId id = ids_.next();
  jobs_.emplace(id, Job{owner, queueing::JobClass::Propose, nullptr, now, now, std::nullopt, now});
  spare_.insert(id);
  out.actions.emplace_back(
      StartJob{id, std::make_shared<const prompt::Generation>(std::move(generation))});
  return id;
}

std::variant<JobId, Failure> JobDispatcher::offer_background(Instant now, JobOwner owner,
                                                             queueing::JobClass job_class,
                                                             prompt::Generation&& generation) {
  if (engine_ == EngineState::Gone) { return engine_gone(); }
  std::size_t bytes = prompt::text_bytes(generation);
  const std::size_t generations = prompt::generations_in(generation);
  if (!queue_.could_hold(bytes, generations)) { return too_large(bytes, generations); }
  for (const JobId job : background_) { bytes += prompt::text_bytes(*jobs_.at(job).generation); }
  // The jobs of this node's own runs are few, and refusing one would void its run's other work.
  const bool has_room = std::holds_alternative<AttemptOfRun>(owner) ||
                        queue_.could_hold(bytes, background_.size() + 1);
  if (!takes_jobs() || !idle() || !has_room) { return no_spare_time(); }
  std::visit([](auto& some) { some.is_background = true; }, generation);
  const JobId id = ids_.next();
  jobs_.emplace(id, Job{.owner = owner,
                        .job_class = job_class,
                        .generation =
                            std::make_shared<const prompt::Generation>(std::move(generation)),
                        .queued_at = now,
                        .is_background = true});
  background_.push_back(id);
  ++background_count_;
  return id;
}

std::optional<JobOwner> JobDispatcher::stop_spare(bool with_background, Effects& out) {
  const auto running = std::ranges::find_if(spare_, [&](JobId id) {
    const Job& job = jobs_.at(id);
    return job.wanted && (with_background || !job.is_background);
  });
  if (running == spare_.end() && (!with_background || background_.empty())) { return std::nullopt; }
  const JobId job = running != spare_.end() ? *running : background_.front();
  const JobOwner owner = jobs_.at(job).owner;
  cancel(job, out);
  return owner;
}

std::optional<JobOwner> JobDispatcher::stop_any(Effects& out) {
  const auto job = std::ranges::find_if(jobs_, [](const auto& it) { return it.second.wanted; });
  if (job == jobs_.end()) { return std::nullopt; }
  const JobOwner owner = job->second.owner;
  cancel(job->first, out);
  return owner;
}

Failure no_spare_time() { return {FailureKind::QueueFull, "the node has other work", 1s}; }

std::optional<Failure> JobDispatcher::reserve(Instant now, const queueing::Demand& demand) {
  if (!queue_.could_hold(demand.bytes, demand.generations)) {
    return too_large(demand.bytes, demand.generations);
  }
  const std::optional<queueing::Rejected> rejected = queue_.reserve(demand, now);
  if (!rejected) { return std::nullopt; }
  return Failure{FailureKind::QueueFull, say("queue_full"), rejected->retry_after};
}

Failure JobDispatcher::too_large(std::size_t bytes, std::size_t generations) const {
  const queueing::QueueLimits& limits = queue_.limits();
  return {FailureKind::BadRequest,
          say("larger_than_queue", generations, bytes, limits.jobs, limits.bytes)};
}

JobId JobDispatcher::remember(Instant now, JobOwner owner, prompt::Generation&& generation,
                              const JobQueued& queued, Effects& out) {
  Job job{owner,
          queued.job_class,
          std::make_shared<const prompt::Generation>(std::move(generation)),
          now,
          now,
          std::nullopt,
          now};
  jobs_.emplace(queued.job, std::move(job));
  out.notices.emplace_back(queued);
  return queued.job;
}

Failure JobDispatcher::engine_gone() const {
  return {FailureKind::EngineUnavailable, say("engine_down", engine_reason_)};
}

void JobDispatcher::cancel(JobId job, Effects& out) {
  const auto found = jobs_.find(job);
  if (found == jobs_.end() || !found->second.wanted) { return; }
  if (std::erase(background_, job) > 0) {
    --background_count_;
    jobs_.erase(found);
    return;
  }
  if (queue_.withdraw(job)) {
    out.notices.emplace_back(JobFinished{job, found->second.job_class, false});
    jobs_.erase(found);
    return;
  }
  if (!spare_.contains(job)) { queue_.abandon(job); }
  found->second.wanted = false;
  out.actions.emplace_back(CancelJob{job});
}

std::optional<JobOwner> JobDispatcher::generated(Instant now, JobId job,
                                                 const prompt::Delta& delta) {
  const auto found = jobs_.find(job);
  if (found == jobs_.end() || !found->second.wanted) { return std::nullopt; }
  Job& running = found->second;
  if (delta.tokens > 0) {
    speeds_ = speeds(now);
    wrote_at_ = now;
    if (!running.first_token_at) {
      speeds_.begin();
    } else if (!spare_.contains(job)) {  // a spare one may stall, and then be cancelled
      speeds_.wrote(delta.tokens, now - running.last_token_at);
    }
    running.first_token_at = running.first_token_at.value_or(now);
    running.last_token_at = now;
    running.tokens += delta.tokens;
  }
  const bool proposal = running.job_class == queueing::JobClass::Propose ||
                        running.job_class == queueing::JobClass::Refine;
  if (proposal) { running.watch.push(delta.text); }
  return running.owner;
}

bool JobDispatcher::rambles(JobId job) const {
  const auto found = jobs_.find(job);
  return found != jobs_.end() && found->second.wanted && found->second.watch.loops();
}

void JobDispatcher::record_speeds(const Ended& job) {
  const prompt::GenerationEnd& end = job.end;
  const bool is_read = job.job_class == queueing::JobClass::Read;
  // Most of a prompt that was read ahead comes from the cache, which says nothing about the speed.
  const bool was_read_ahead = std::exchange(has_read_ahead_, is_read);
  if (is_read) { return; }
  const double cached = std::min(end.usage.cached_tokens, end.usage.prompt_tokens);
  const double work =
      std::min(prompt::reading_work(end.usage.prompt_tokens) - prompt::reading_work(cached), 1e9);
  // The wait may also have been for a state, from the disk or from a member.
  const bool tells_pace = !was_read_ahead && end.read_with.empty() && cached <= 8 * work;
  speeds_.record(tells_pace ? static_cast<std::uint32_t>(work) : 0,
                 end.timings.ttft - end.timings.queue_wait,
                 end.guessed_by.empty() ? end.usage.completion_tokens : 0, end.timings.decode_time);
}

JobDispatcher::Ended JobDispatcher::account(Instant now, const Job& job) {
  const Instant first_token_at = job.first_token_at.value_or(now);
  return {job.owner,
          {.usage = {.completion_tokens = job.tokens},
           .timings = {.queue_wait = job.started_at - job.queued_at,
                       .ttft = first_token_at - job.queued_at,
                       .service_time = now - job.started_at,
                       .decode_time = now - first_token_at}},
          job.job_class};
}

JobDispatcher::Ended JobDispatcher::so_far(Instant now, JobId job) const {
  return account(now, jobs_.at(job));
}

std::optional<JobDispatcher::Ended> JobDispatcher::ended(Instant now, JobId job, bool completed,
                                                         Effects& out) {
  const auto found = jobs_.find(job);
  if (found == jobs_.end()) { return std::nullopt; }
  const auto taken = jobs_.extract(found);
  const Job& ended = taken.mapped();
  if (ended.is_background) { --background_count_; }
  if (spare_.erase(job) == 0) {
    queue_.end(job, now, completed && ended.wanted);
    out.notices.emplace_back(JobFinished{job, ended.job_class, completed && ended.wanted});
  }
  if (!ended.wanted) { return std::nullopt; }
  return account(now, ended);
}

void JobDispatcher::engine_ready() {
  engine_ = EngineState::Ready;
  is_loss_lasting_ = false;
}

std::vector<JobOwner> JobDispatcher::engine_lost(const Sentence& reason, Effects& out,
                                                 bool is_lasting) {
  engine_reason_ = reason;
  is_loss_lasting_ = is_loss_lasting_ || is_lasting;
  if (engine_ == EngineState::Ready && !is_lasting) {
    engine_ = EngineState::Lost;  // a restart follows: waiting jobs may wait for it
    return {};
  }
  engine_ = EngineState::Gone;
  std::vector<JobOwner> owners;
  for (const JobId job : queue_.waiting_jobs()) {
    owners.push_back(jobs_.at(job).owner);
    cancel(job, out);
  }
  return owners;
}

std::vector<JobOwner> JobDispatcher::start_waiting(Instant now, Effects& out) {
  std::vector<JobOwner> owners;
  if (engine_ != EngineState::Ready) { return owners; }
  while (queue_.running() + spare_.size() < queue_.slots()) {
    if (const auto started = queue_.start_next(now)) {
      start(now, started->job, owners, out);
      out.notices.emplace_back(JobStarted{started->job, started->job_class, started->queue_wait});
      continue;
    }
    if (background_.empty() || !idle()) { break; }
    spare_.insert(background_.front());
    start(now, background_.front(), owners, out);
    background_.pop_front();
  }
  return owners;
}

void JobDispatcher::note_chat(const prompt::Generation& generation) {
  const auto* const chat = std::get_if<prompt::ChatGeneration>(&generation);
  if (chat == nullptr || !may_get(chat->custody, {prompt::Recipient::Role::Helper}) ||
      chat->is_background || chat->prompt.proposals) {
    return;
  }
  const std::vector<prompt::ChatKey> keys =
      prompt::chat_keys(*chat->prompt.conversation, chat->custody);
  for (const prompt::ChatKey& it : keys) { std::erase(shared_chats_, it.hash); }
  if (!keys.empty()) { shared_chats_.push_back(keys.back().hash); }
  if (shared_chats_.size() > wire::kAnnouncedChatsMax) {
    shared_chats_.erase(shared_chats_.begin());
  }
}

void JobDispatcher::start(Instant now, JobId id, std::vector<JobOwner>& owners, Effects& out) {
  Job& job = jobs_.at(id);
  job.started_at = now;
  note_chat(*job.generation);
  out.actions.emplace_back(StartJob{id, std::exchange(job.generation, nullptr)});
  owners.push_back(job.owner);
}

}  // namespace murmur::node
