#include "answers/helpers/layers.h"

#include <algorithm>
#include <utility>

#include "answers/helpers/proposals.h"
#include "answers/helpers/synthesis.h"
#include "base/say.h"

namespace murmur::moa {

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

}  // namespace murmur::moa
