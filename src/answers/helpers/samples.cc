#include "answers/helpers/samples.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/helpers/layer.h"
#include "answers/helpers/synthesis.h"
#include "answers/tuning.h"
#include "base/say.h"

namespace murmur::moa {

bool ModelProbes::waits(const RunView& run, Orders& orders) {
  if (!ends_at_) {
    ends_at_ = run.now + std::min(kTuning.waiting.fast_max, share_of_time(run, 1, 4));
    const auto greeting =
        std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "Hi"});
    for (Member& member : run.cluster.members()) {
      if (member.is_model_known) { continue; }
      probes_.push_back(orders.start({.prompt = {greeting},
                                      .sampling = {.max_tokens = 1},
                                      .member = std::move(member),
                                      .purpose = Purpose::Probe,
                                      .due = *ends_at_}));
    }
  }
  if (run.now < *ends_at_ && std::ranges::any_of(probes_, &TaskState::is_open)) {
    orders.wake_at(*ends_at_);
    return true;
  }
  for (const TaskPtr& probe : std::exchange(probes_, {})) {
    orders.cancel(probe, CancelReason::Silent);
  }
  return false;
}

namespace {

constexpr std::size_t kFailuresNamed = 4;

std::vector<Member> members_with_model(const RunView& run, const std::string& model) {
  std::vector<Member> members = run.cluster.members();
  std::erase_if(members, [&](const Member& member) { return member.model != model; });
  return members;
}

}  // namespace

bool Samples::choose_model(const RunView& run) {
  std::vector<Member> members = run.cluster.members();
  std::erase_if(members,
                [&](const Member& it) { return std::ranges::count(given_up_, it.model) > 0; });
  members = candidates_among(std::move(members), run);
  const std::vector<Member> best = best_of(members, run, Effort::Best, 1);
  if (best.empty()) { return false; }
  model_ = best.front().model;
  context_tokens_ = 0;
  for (const Member& member : members) {
    if (member.model != model_ || member.context_tokens == 0) { continue; }
    const bool is_smaller = context_tokens_ == 0 || member.context_tokens < context_tokens_;
    if (is_smaller) { context_tokens_ = member.context_tokens; }
  }
  return true;
}

/// Returns whether further samples of this model would fail too.
bool Samples::drop_failed(const RunView& run) {
  // An empty text is bad luck. After any other failure, the scheduler has tried all members.
  bool is_broken = false;
  const std::size_t dropped = std::erase_if(held_, [&](const TaskPtr& sample) {
    has_any_ = has_any_ || is_usable(*sample);
    if (sample->is_open() || is_usable(*sample)) { return false; }
    is_broken = is_broken || sample->outcome != ProposalOutcome::Empty;
    const bool says_nothing_new = sample->cancelled && !failed_.empty();
    if (failed_.size() < kFailuresNamed && !says_nothing_new) { failed_.push_back(sample); }
    return true;
  });
  if (dropped == 0) { return false; }
  if (!has_any_ && (is_broken || held_.empty())) { return true; }
  return run.failed_engines.is_suspect() || members_with_model(run, model_).empty();
}

void Samples::cancel_open(const RunView& run, Orders& orders) {
  for (const TaskPtr& sample : held_) { orders.cancel(sample); }
  (void)drop_failed(run);
}

void Samples::start_more(const RunView& run, Orders& orders, std::size_t held_max) {
  // One place stays free for a task that joins samples.
  for (std::size_t room = run.room; room > 1; --room) {
    if (asked_ == run.plan.samples || held_.size() >= held_max) { return; }
    Task task{.prompt = {run.conversation}, .sampling = run.sampling_for(1, 0), .model = model_};
    if (task.sampling.seed) { *task.sampling.seed += numbered_; }
    // Without a temperature, all samples would be equal.
    if (task.sampling.temperature == 0.0) { task.sampling.temperature = kTuning.texts.temperature; }
    held_.push_back(orders.start(std::move(task)));
    ++asked_;
    ++numbered_;
  }
}

bool Samples::step(const RunView& run, Orders& orders, std::size_t held_max) {
  if (is_done_) { return true; }
  if (probes_.waits(run, orders)) { return true; }
  if (numbered_ == 0) {
    if (!choose_model(run)) {
      orders.hand_over(answer_alone(say("no_member_ready")));
      return false;
    }
    if (run.plan.deadline) { ends_at_ = run.now + (run.deadline - run.now) / 2; }
  }
  if (drop_failed(run)) {
    cancel_open(run, orders);
    if (!has_any_ && run.failed_engines.is_suspect() && !run.failed_engines.own) {
      orders.hand_over(answer_alone(say("best_model_failed")));
      return false;
    }
    given_up_.push_back(model_);
    // Samples of a weaker model would spoil those that are there.
    is_done_ = has_any_ || run.failed_engines.is_suspect() || !choose_model(run);
    asked_ = 0;
  }
  if (run.now >= (has_any_ ? ends_at_ : run.deadline) && numbered_ > 0) {
    cancel_open(run, orders);
    is_done_ = was_cut_short_ = true;
  }
  if (!is_done_) { start_more(run, orders, held_max); }
  is_done_ =
      is_done_ || (asked_ == run.plan.samples && std::ranges::none_of(held_, &TaskState::is_open));
  if (!is_done_ && has_any_) { orders.wake_at(ends_at_); }
  if (is_done_ && !has_any_) { orders.end(no_proposals(failed_, failed_, run.is_out_of_time())); }
  return !is_done_ || has_any_;
}

std::vector<TaskPtr> Samples::ready() const {
  return {held_.begin(), std::ranges::find_if(held_, &TaskState::is_open)};
}

void Samples::take(std::size_t count) {
  held_.erase(held_.begin(), held_.begin() + static_cast<std::ptrdiff_t>(count));
}

void Samples::join(const RunView& run, Orders& orders, std::vector<TaskPtr> texts,
                   std::size_t count) {
  cancel_open(run, orders);
  const TaskPtr first = texts.front();
  const std::string& name = first->model.empty() ? first->node : first->model;
  const Sentence samples = count < run.plan.samples
                               ? say("some_samples", count, run.plan.samples, name)
                           : count == 1 ? say("one_sample", name)
                                        : say("samples", count, name);
  const Sentence joined = say("samples_joined", samples);
  if (texts.size() == 1 && !run.plan.formed) {
    const bool is_joined = first->task.purpose == Purpose::Join;
    return orders.end(as_answer(*first, is_joined ? AnswerPath::Synthesis : AnswerPath::Draft,
                                is_joined ? joined : samples));
  }
  std::vector<Member> writers = best_of(candidates_among(members_with_model(run, model_), run), run,
                                        Effort::Fast, kTuning.joining.writers_max);
  if (writers.empty() && !run.plan.formed) {
    return orders.end(as_answer(*first, AnswerPath::Draft, say("model_gone", name)));
  }
  orders.hand_over(answer_by({std::move(texts), joined, std::move(writers), first}));
}

}  // namespace murmur::moa
