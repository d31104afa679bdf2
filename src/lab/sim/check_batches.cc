#include "lab/sim/check_batches.h"

#include <algorithm>
#include <variant>

#include "lab/sim/batch_store.h"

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

}  // namespace murmur::sim
