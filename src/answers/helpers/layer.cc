#include "answers/helpers/layer.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "answers/helpers/layer_wait.h"
#include "answers/helpers/synthesis.h"
#include "answers/run/run_record.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::moa {

Duration share_of_time(const RunView& run, std::int64_t parts, std::int64_t of) {
  if (run.deadline == Instant::never()) { return run.plan.layer_deadline; }
  return std::min(run.plan.layer_deadline, (run.deadline - run.now) / of * parts);
}

Layer::Layer(const RunView& run, Orders& orders, std::vector<Task> tasks, Rules rules)
    : rules_(rules),
      opened_at_(run.now),
      share_ends_at_(run.now +
                     std::max(rules.at_least, share_of_time(run, rules.parts, rules.of))) {
  MURMUR_ASSERT(!tasks.empty());
  tasks_.reserve(tasks.size());
  for (Task& task : tasks) {
    task.due = share_ends_at_;
    tasks_.push_back(orders.start(std::move(task)));
  }
  closes_at_ = closes_at(run);
  orders.wake_at(closes_at_);
}

bool Layer::waits(const RunView& run, const Event& event, Orders& orders) {
  if (!is_open_) { return false; }
  if (event.kind == Event::Kind::Ended) { closes_at_ = closes_at(run); }
  const bool is_complete = std::ranges::none_of(tasks_, &TaskState::is_open);
  if (is_complete || run.now >= closes_at_) { close(orders); }
  if (is_open_) { orders.wake_at(closes_at_); }
  return is_open_;
}

void Layer::close(Orders& orders, CancelReason reason) {
  for (const TaskPtr& task : tasks_) { orders.cancel(task, reason); }
  is_open_ = false;
}

Instant Layer::closes_at(const RunView& run) const {
  std::optional<Instant> last_usable;
  bool own_is_open = false;
  for (const TaskPtr& task : tasks_) {
    if (is_usable(*task)) {
      last_usable = std::max(last_usable.value_or(Instant()), task->ended_at);
    }
    // The scheduler has its own limits for the tasks that it places.
    own_is_open = own_is_open || (task->is_open() && (task->own || !task->task.member));
  }
  if (!last_usable && !rules_.has_fallback) {
    const Duration limit = std::max(rules_.at_least, run.plan.layer_deadline);
    return own_is_open ? run.deadline : std::min(run.deadline, opened_at_ + limit);
  }
  if (!last_usable || run.plan.strategy.as_in_paper || run.plan.wait_for_all) {
    return share_ends_at_;
  }
  std::vector<const ProposalTrace*> proposals;
  for (const TaskPtr& task : tasks_) { proposals.push_back(task.get()); }
  return std::min(share_ends_at_, opened_at_ + layer_wait(proposals, *last_usable - opened_at_));
}

std::optional<Failure> own_refusal(const std::vector<TaskPtr>& first_layer) {
  for (const TaskPtr& proposal : first_layer) {
    if (proposal->own && proposal->failure == FailureKind::BadRequest) {
      return Failure{FailureKind::BadRequest, proposal->detail};
    }
  }
  return std::nullopt;
}

Needs needs_of_layers(const Plan& plan, std::size_t peers) {
  return {plan.layers * (std::min<std::size_t>(plan.fan_out, peers) + 1), 1};
}

bool Layers::waits(const RunView& run, const Event& event, Orders& orders) {
  if (!is_open_) { return false; }
  if (auto refusal = count_ == 1 ? own_refusal(newest()) : std::nullopt) {
    layer_->close(orders);
    orders.end(*std::move(refusal));
    return true;
  }
  if (layer_->waits(run, event, orders)) { return true; }
  is_open_ = false;
  std::vector<TaskPtr> usable = usable_of(newest());
  brought_any_ = !usable.empty();
  if (brought_any_) { proposals_ = std::move(usable); }
  if (brought_any_ && proposals_.front()->own) { own_ = proposals_.front(); }
  if (proposals_.empty()) { orders.end(no_proposals(newest(), newest(), run.is_out_of_time())); }
  return proposals_.empty();
}

bool Layers::can_open(const RunView& run) const {
  if (count_ == 0) { return true; }
  return count_ < run.plan.layers && brought_any_ && !run.is_out_of_time() &&
         !run.failed_engines.is_suspect();
}

void Layers::open(const RunView& run, Orders& orders, bool live) {
  const std::uint32_t number = count_ + 1;
  std::vector<Member> seats = run.cluster.draw(run.draw_seed(number));
  const bool is_lonely = seats.size() == 1 && seats.front().own && run.plan.fan_out > 0;
  if (is_lonely && number == 1 && !run.plan.strategy.as_in_paper) {
    return orders.hand_over(answer_alone(say("no_other_node_up")));
  }
  const prompt::Prompt prompt{run.conversation, number > 1 ? texts_of(proposals_) : nullptr};
  std::vector<Task> tasks(seats.size());
  for (std::size_t seat = 0; seat < seats.size(); ++seat) {
    Task& task = tasks[seat];  // filled in its place: a task is large
    task.prompt = prompt;
    task.sampling = run.sampling_for(number, seat);
    task.member = std::move(seats[seat]);
    task.layer = task.depth = number;
    task.live = live;
  }
  // Each layer still to come, and the answer, get an equal share of the time.
  const Layer::Rules rules{.of = run.plan.layers - count_ + 1, .has_fallback = number > 1};
  layer_.emplace(run, orders, std::move(tasks), rules);
  count_ = number;
  is_open_ = true;
}

std::optional<Answer> Layers::draft_if_no_choice(const RunView& run) const {
  if (auto obstacle = run.obstacle()) {
    return as_answer(draft(), AnswerPath::Draft, std::move(obstacle->message));
  }
  if (proposals_.size() > 1) { return std::nullopt; }
  return as_answer(*proposals_.front(), AnswerPath::Draft, say("only_one_proposal"));
}

namespace {

bool is_too_long_here(const TaskPtr& proposal) {
  return proposal->own && proposal->failure == FailureKind::ContextExceeded;
}

FailureKind kind_of_failure(std::span<const TaskPtr> proposals, bool is_out_of_time) {
  for (const TaskPtr& proposal : proposals) {
    // The client can fix this, whatever the peers said.
    if (proposal->failure == FailureKind::ContextExceeded ||
        proposal->failure == FailureKind::BadRequest) {
      return *proposal->failure;
    }
  }
  return is_out_of_time ? FailureKind::DeadlineExceeded : FailureKind::NoProposals;
}

}  // namespace

std::vector<TaskPtr> usable_of(std::span<const TaskPtr> proposals) {
  std::vector<TaskPtr> usable;
  usable.reserve(proposals.size());
  for (const TaskPtr& proposal : proposals) {
    if (is_usable(*proposal)) { usable.push_back(proposal); }
  }
  return usable;
}

bool has_failed_in(std::span<const TaskPtr> proposals, NodeId member) {
  return std::ranges::any_of(proposals, [&](const TaskPtr& proposal) {
    return proposal->proposer == member && !proposal->is_open() && !is_usable(*proposal);
  });
}

prompt::ProposalsPtr texts_of(std::span<const TaskPtr> proposals) {
  auto texts = std::make_shared<prompt::Proposals>();
  texts->reserve(proposals.size());
  for (const TaskPtr& proposal : proposals) { texts->push_back(proposal->text); }
  return texts;
}

std::optional<Verdict> verdict_of(std::span<const TaskPtr> proposals, const Asked& asked) {
  std::vector<Ballot> ballots;
  for (const TaskPtr& proposal : proposals) {
    ballots.push_back({complete_text(*proposal), proposal->model_key, proposal->proven});
  }
  return weighted_vote(ballots, asked);
}

std::vector<Sentence> outcomes_of(std::span<const TaskPtr> proposals, const TaskPtr& except) {
  std::vector<Sentence> outcomes;
  for (const TaskPtr& proposal : proposals) {
    if (proposal != except) { outcomes.push_back(say_outcome(*proposal)); }
  }
  return outcomes;
}

Failure no_proposals(std::span<const TaskPtr> all, std::span<const TaskPtr> last,
                     bool is_out_of_time) {
  const FailureKind kind = kind_of_failure(last, is_out_of_time);
  const bool was_writing = last.size() == 1 && !last.front()->text.empty();
  if (kind == FailureKind::DeadlineExceeded && was_writing) {
    return {kind, say("answer_of_node_late", last.front()->node)};
  }
  const auto own = std::ranges::find_if(last, is_too_long_here);
  if (own == last.end()) { return {kind, say("no_usable_proposal", outcomes_of(all))}; }
  const std::vector<Sentence> others = outcomes_of(all, *own);
  return {kind, others.empty() ? (*own)->detail : say("with_outcomes", (*own)->detail, others)};
}

}  // namespace murmur::moa
