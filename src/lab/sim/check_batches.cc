#include "lab/sim/check_batches.h"

#include <algorithm>
#include <set>
#include <variant>

#include "base/client_id.h"
#include "base/overloaded.h"
#include "lab/sim/batch_load.h"

namespace murmur::sim {

void CheckBatches::on_step(const Step& step) {
  BackgroundWork& work = hosts_.at(step.host);
  work.on_step(step);
  const queueing::JobQueue& queue = step.core.queue();
  if (work.wanted() > 0 && queue.waiting() + queue.running() > 0) {
    object(step.at, step.host, "a line of a batch goes on beside interactive work");
  }
}

void CheckBatches::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

void CheckBatches::on_batch(const BatchNews& news) {
  std::visit([&](const auto& what) { judge(news, what); }, news.what);
}

void CheckBatches::object_to(const BatchNews& news, const std::string& what) {
  object(news.at, load_.batches.at(news.batch).host,
         "batch " + std::to_string(news.batch + 1) + ": " + what);
}

void CheckBatches::judge(const BatchNews& news, const batch::MembersListed& listed) {
  Record& record = records_.at(news.batch);
  bool may_change = !record.has_memory;
  for (const moa::Member& member : listed.members) {
    may_change = may_change || record.bests.contains(member.model);
    if (member.own) { record.own_model = member.model; }
  }
  if (may_change && !listed.members.empty()) { record.bests.insert(listed.members.front().model); }
}

void CheckBatches::judge(const BatchNews& news, const batch::StoreMemory& /*memory*/) {
  records_.at(news.batch).has_memory = true;
}

bool CheckBatches::permits(std::size_t index, batch::LineNumber line,
                           const std::string& model) const {
  const BatchPlan& plan = load_.batches[index];
  const Record& record = records_[index];
  const StoredBatch input(batch::BatchId{index + 1}, plan);
  if (input.read({.after = line - 1}).lines.at(0).reach == batch::Reach::OwnModel) {
    return model == record.own_model;
  }
  if (plan.models == batch::Models::Any) { return true; }
  const auto is_right = [&](const std::string& it) { return load_.habit_of(it) == Habit::Right; };
  const bool agrees = plan.models == batch::Models::Agreeing && is_right(model) &&
                      std::ranges::any_of(record.bests, is_right);
  return record.has_memory && (agrees || record.bests.contains(model));
}

void CheckBatches::judge(const BatchNews& news, const BatchNews::Stored& stored) {
  Record& record = records_.at(news.batch);
  const LineResult& result = stored.result;
  const std::string line = "line " + std::to_string(stored.line);
  if (record.has_ended) { return object_to(news, line + " ends after its batch"); }
  const auto [first, is_new] = record.results.try_emplace(stored.line, result);
  if (first->second.life != result.life || first->second.attempt != result.attempt) {
    return object_to(news, line + " ends twice");
  }
  if (result.error == FailureKind::QueueFull || result.error == FailureKind::EngineUnavailable) {
    return object_to(news, line + " fails because a member was busy or away");
  }
  if (!result.error && !permits(news.batch, stored.line, result.model)) {
    object_to(news, line + " is answered by " + result.model + ", which is not permitted");
  }
}

void CheckBatches::judge(const BatchNews& news, const batch::EndBatch& end) {
  Record& record = records_.at(news.batch);
  const BatchPlan& plan = load_.batches[news.batch];
  record.has_ended = true;
  const std::size_t left = plan.lines - record.results.size();
  std::size_t answers = 0;
  for (const auto& [line, result] : record.results) { answers += result.error ? 0U : 1U; }
  std::size_t shares = 0;
  for (const batch::Share& share : end.progress.members) { shares += share.lines; }
  if (end.progress.lines_left != left || shares != answers) {
    return object_to(news, "its counts are not those of the store");
  }
  // A host's clock may run fast or jump, so the time of expiry is not checked.
  const bool has_cause = end.ending == batch::Ending::Cancelled ? news.at >= plan.cancelled_at
                         : end.ending == batch::Ending::Expired ? plan.expires_at < Instant::never()
                                                                : left == 0;
  if (!has_cause) { object_to(news, "it ends while " + std::to_string(left) + " lines are left"); }
}

void CheckShares::on_step(const Step& step) {
  check_admission(step);
  Host& here = hosts_.at(step.host);
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::JobQueued& queued) {
                     here.jobs.emplace(queued.job, queued);
                     ++here.waiters[{queued.line, true, party_of(queued.client)}].jobs;
                     ++here.waiters[{queued.line, false, queued.client}].jobs;
                   },
                   [&](const node::JobStarted& started) { leave(step, started.job, true); },
                   [&](const node::JobFinished& finished) { leave(step, finished.job, false); },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckShares::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

bool CheckShares::must_admit(const Host& host, ClientId party) const {
  if (party == ClientId{}) { return false; }
  if (host.runs.empty() && slots_ == 1 && limits_.jobs > 1) { return true; }
  std::set<ClientId> parties;
  for (const auto& [request, holder] : host.runs) { parties.insert(holder); }
  // A run takes at most a place for each slot. This is half of the room for newcomers.
  const std::size_t kept = limits_.more_jobs == 0 ? 0 : (limits_.jobs + limits_.more_jobs) / 18;
  return !parties.contains(party) && (parties.size() + 1) * slots_ <= kept;
}

void CheckShares::check_admission(const Step& step) {
  Host& here = hosts_.at(step.host);
  const auto* const submitted = std::get_if<node::PromptSubmitted>(&step.input);
  bool may_be_refused = false;
  if (submitted != nullptr && !submitted->plan.background) {
    const ClientId party = party_of(submitted->plan.client);
    may_be_refused = !must_admit(here, party);
    here.runs.emplace(submitted->request, party);
  }
  if (const auto* const gone = std::get_if<node::RequestAbandoned>(&step.input)) {
    here.runs.erase(gone->request);
  }
  for (const node::Action& action : step.effects.actions) {
    const auto* const end = std::get_if<node::ReplyEnd>(&action);
    if (end == nullptr || here.runs.erase(end->request) == 0) { continue; }
    const auto* const failure = std::get_if<Failure>(&end->end);
    if (failure == nullptr || failure->kind != FailureKind::QueueFull) { continue; }
    if (submitted == nullptr || submitted->request != end->request) {
      object(step.at, step.host, numbered("accepted, and then refused request", end->request));
    } else if (!may_be_refused) {
      object(step.at, step.host, numbered("a flood shut out request", end->request));
    }
  }
}

void CheckShares::leave(const Step& step, JobId job, bool has_started) {
  constexpr std::size_t kPassesMax = 2;
  Host& here = hosts_[step.host];
  const auto entry = here.jobs.extract(job);
  if (!entry) { return; }  // it had started
  const node::JobQueued& left = entry.mapped();
  const ClientId party = party_of(left.client);
  for (auto next = here.waiters.begin(); next != here.waiters.end();) {
    const auto at = next++;
    const auto [line, is_party, id] = at->first;
    if (line != left.line || (!is_party && party_of(id) != party)) { continue; }
    const ClientId leaver = is_party ? party : left.client;
    Waiter& waiter = at->second;
    if (id == leaver) {
      if (has_started) { waiter.passed_by.clear(); }
      if (--waiter.jobs == 0) { here.waiters.erase(at); }
    } else if (has_started && ++waiter.passed_by[leaver] > kPassesMax) {
      object(step.at, step.host, numbered("another client's turn was taken by job", job));
    }
  }
}

void CheckTasks::on_step(const Step& step) {
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::TaskBegun& begun) { begin(step, begun); },
                   [&](const node::TaskEnded& ended) { end(step, ended); },
                   [&](const node::RunEnded& ended) { end(step, ended); },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckTasks::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host).clear(); }

void CheckTasks::begin(const Step& step, const node::TaskBegun& begun) {
  Run& run = hosts_.at(step.host)[begun.run];
  if (run.ended.contains(begun.task) || !run.open.insert(begun.task).second) {
    object(step.at, step.host, numbered("began twice: task", begun.task));
  }
}

void CheckTasks::end(const Step& step, const node::TaskEnded& ended) {
  Run& run = hosts_.at(step.host)[ended.run];
  if (!run.ended.insert(ended.task).second) {
    object(step.at, step.host, numbered("ended twice: task", ended.task));
  }
  if (run.open.erase(ended.task) == 0) {
    object(step.at, step.host, numbered("was not open, and yet ended: task", ended.task));
  }
}

void CheckTasks::end(const Step& step, const node::RunEnded& ended) {
  const auto run = hosts_.at(step.host).extract(ended.run);
  if (run.empty() || run.mapped().open.empty()) { return; }
  object(step.at, step.host, numbered("its run ended without task", *run.mapped().open.begin()));
}

void CheckTasks::judge_end(Instant at) {
  for (std::size_t host = 0; host < hosts_.size(); ++host) {
    if (hosts_[host].empty()) { continue; }
    object(at, host, numbered("a task began after the end of run", hosts_[host].begin()->first));
  }
}

}  // namespace murmur::sim
