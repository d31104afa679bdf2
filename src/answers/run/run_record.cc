#include "answers/run/run_record.h"

#include <algorithm>

#include "answers/run/dissent.h"
#include "answers/run/sentences.h"
#include "answers/trust/opinions.h"
#include "answers/votes/vote.h"
#include "base/assert.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kMishapBytesMax = 4096;

bool is_listed(const Task& task) {
  return task.purpose != Purpose::ReadAhead && task.purpose != Purpose::Probe;
}

}  // namespace

RunRecord::RunRecord(RunId id, std::size_t texts, bool is_traced)
    : id_(id),
      is_traced_(is_traced),
      room_(std::max(texts, kListedMin)) {}

std::optional<std::uint32_t> RunRecord::began(const TaskPtr& attempt) {
  const Task& task = attempt->task;
  if (!is_listed(task) || !(is_traced_ || task.teaches)) { return std::nullopt; }
  if (task.gate) {
    if (!task.gate->text().empty() && !begun_by_) { begun_by_ = last_writer_; }
    last_writer_ = attempt;
  } else if (room_ == 0) {
    ++omitted_;
    unlisted_.insert(attempt.get());
    return std::nullopt;
  } else {
    --room_;
  }
  if (task.purpose != Purpose::Propose && task.purpose != Purpose::Read) {
    aggregations_.push_back(attempt);
    return std::nullopt;
  }
  MURMUR_ASSERT(task.layer >= 1);
  layers_.resize(std::max<std::size_t>(layers_.size(), task.layer));
  std::vector<TaskPtr>& layer = layers_[task.layer - 1];
  layer.push_back(attempt);
  if (task.purpose == Purpose::Read) { return std::nullopt; }
  return static_cast<std::uint32_t>(layer.size() - 1);
}

void RunRecord::ended(const TaskState& attempt) {
  if (!is_listed(attempt.task)) { return; }
  if (unlisted_.erase(&attempt) > 0) {
    omitted_usage_.prompt_tokens += attempt.usage.prompt_tokens;
    omitted_usage_.completion_tokens += attempt.usage.completion_tokens;
    omitted_traffic_.sent += attempt.bytes_sent;
    omitted_traffic_.received += attempt.bytes_received;
  }
  // Each part of a document is another prompt, which the scheduler watches by itself.
  const bool is_part = attempt.task.purpose == Purpose::Read && !attempt.task.member;
  const bool is_deadly = !is_part && has_ended_engine(attempt);
  if (attempt.own) {
    own_failed_ = own_failed_ || is_deadly;
  } else {
    if (is_deadly) { failed_.insert(attempt.proposer); }
    ++tally_.asked[static_cast<std::size_t>(attempt.outcome)];
    tally_.bytes_sent += attempt.bytes_sent;
    tally_.bytes_received += attempt.bytes_received;
  }
  const bool is_logged = attempt.task.purpose == Purpose::Propose || !attempt.own;
  if (is_logged && !is_usable(attempt) && tally_.mishaps.size() < kMishapBytesMax) {
    tally_.mishaps.append("; ").append(attempt.node).append(" ").append(to_string(attempt.outcome));
  }
}

RunTrace RunRecord::trace(const Answer& answer, const Asked& asked) const {
  RunTrace trace{.run = id_,
                 .path = answer.path,
                 .reason = answer.reason,
                 .omitted = omitted_,
                 .omitted_usage = omitted_usage_,
                 .omitted_traffic = omitted_traffic_};
  // A draft may have replaced a continued text that the client had not seen.
  if (begun_by_ && answer.path != AnswerPath::Draft) {
    trace.reason = say("continued_text", answer.written.node);
    trace.begun_by = begun_by_->node;
    trace.continued_because =
        begun_by_->detail.empty() ? say_outcome(*begun_by_) : begun_by_->detail;
    trace.remarks.push_back(
        say("text_taken_over", trace.begun_by, trace.continued_because, answer.written.node));
  }
  const ProposalTrace* chosen = nullptr;
  trace.layers.reserve(layers_.size());
  for (const std::vector<TaskPtr>& layer : layers_) {
    LayerTrace& traced = trace.layers.emplace_back();
    traced.proposals.reserve(layer.size());  // so that `chosen` stays valid
    for (const TaskPtr& attempt : layer) {
      traced.depth = attempt->task.depth;
      traced.proposals.push_back(static_cast<const ProposalTrace&>(*attempt));
      if (attempt->id == answer.from && is_usable(*attempt)) { chosen = &traced.proposals.back(); }
    }
  }
  for (const TaskPtr& attempt : aggregations_) {
    trace.aggregations.push_back(static_cast<const ProposalTrace&>(*attempt));
  }
  mark_agreement(trace, asked, chosen);
  return trace;
}

std::vector<TaskPtr> RunRecord::listed() const {
  std::vector<TaskPtr> all;
  for (const std::vector<TaskPtr>& layer : layers_) {
    all.insert(all.end(), layer.begin(), layer.end());
  }
  all.insert(all.end(), aggregations_.begin(), aggregations_.end());
  return all;
}

std::optional<Sentence> RunRecord::dissent(const Answer& answer, const Asked& asked) const {
  const std::vector<TaskPtr> all = listed();
  const auto written = std::ranges::find_if(
      all, [&](const TaskPtr& it) { return it->id == answer.from && is_usable(*it); });
  return written == all.end() ? std::nullopt : dissent_from(**written, all, asked);
}

std::map<std::string, bool> RunRecord::who_answered() const {
  std::map<std::string, bool> has_answered;
  for (const TaskPtr& attempt : listed()) {
    if (attempt->is_open() || attempt->cancelled == CancelReason::Needless) { continue; }
    has_answered[attempt->node] |= is_usable(*attempt);
  }
  return has_answered;
}

std::vector<Opinion> RunRecord::opinions(const Asked& asked, bool had_room) const {
  std::vector<const ProposalTrace*> ended;
  for (const std::vector<TaskPtr>& layer : layers_) {
    for (const TaskPtr& attempt : layer) {
      const bool has_ended = !attempt->is_open() && attempt->cancelled != CancelReason::Needless;
      if (attempt->task.teaches && has_ended && !attempt->model_key.empty()) {
        ended.push_back(attempt.get());
      }
    }
  }
  return opinions_of(ended, asked, had_room);
}

}  // namespace murmur::moa
