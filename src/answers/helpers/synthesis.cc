#include "answers/helpers/synthesis.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/helpers/layer.h"
#include "answers/helpers/relay.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

class Synthesising final : public Machine {
 public:
  explicit Synthesising(Synthesis synthesis) : synthesis_(std::move(synthesis)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (event.kind == Event::Kind::Begun) { choose_writers(run); }
    if (relay_.waits(run, orders)) { return; }
    const TaskPtr& writer = relay_.writer();
    if (writer && !(is_useless(*writer) && relay_.can_continue(run))) {
      return orders.end(ending_of(*writer, AnswerPath::Synthesis, synthesis_.reason));
    }
    const std::optional<Failure> obstacle = run.obstacle();
    const std::vector<Member>& writers = synthesis_.writers;
    const bool takes_draft =
        synthesis_.draft && !run.plan.formed && !(writer && writer->task.gate->anything_sent());
    if (writer && tried_ == writers.size() && !takes_draft && was_lost(*writer)) {
      add_substitutes(run);
    }
    // A prompt that may have ended two engines goes to no further peer.
    while (writer && run.failed_engines.is_suspect() && tried_ < writers.size() &&
           !writers[tried_].own) {
      ++tried_;
    }
    if (!obstacle && tried_ < writers.size()) { return start_next(run, orders); }
    if (takes_draft) {
      Sentence fault = writer ? say("no_synthesis", outcomes_of({&writer, 1})) : obstacle->message;
      return orders.end(as_answer(*synthesis_.draft, AnswerPath::Draft, std::move(fault)));
    }
    if (!writer) { return orders.end(*obstacle); }
    orders.end(ending_of(*writer, AnswerPath::Synthesis, synthesis_.reason));
  }

 private:
  /// Makes sure that there is a first writer.
  void choose_writers(const RunView& run) {
    std::vector<Member>& writers = synthesis_.writers;
    if (synthesis_.begun) {
      relay_.follow(synthesis_.begun);
      writers.insert(writers.begin(), *synthesis_.begun->task.member);
      tried_ = 1;
    }
    if (!writers.empty()) { return; }
    const bool is_gone = run.cluster.own_model().is_gone;
    // The members leave out a model that lacks the client's tools, if another one has them.
    const bool yields =
        run.plan.formed && std::ranges::none_of(run.cluster.members(), &Member::own);
    if (is_gone || yields) { add_substitutes(run); }
    if (writers.empty()) { return writers.push_back(run.cluster.own()); }
    synthesis_.reason = is_gone ? say("written_for_node", run.cluster.own().name, writers[0].name)
                                : say("best_for_forms", writers[0].name);
  }

  /// Adds the best members that are not writers yet, once, if the plan asks other members at all.
  void add_substitutes(const RunView& run) {
    const bool asks_others = run.plan.fan_out > 0 || run.plan.strategy.takes_samples;
    if (!asks_others || run.failed_engines.is_suspect()) { return; }
    if (std::exchange(has_substitutes_, true)) { return; }
    std::vector<Member>& writers = synthesis_.writers;
    std::vector<Member> others = run.cluster.members();
    std::erase_if(others, [&](const Member& member) {
      return std::ranges::count(writers, member.node, &Member::node) > 0;
    });
    others = best_of(candidates_among(std::move(others), run), run, Effort::Best,
                     kTuning.joining.writers_max);
    writers.insert(writers.end(), others.begin(), others.end());
  }

  void start_next(const RunView& run, Orders& orders) {
    const Member& next = synthesis_.writers[tried_++];
    if (const TaskPtr& failed = relay_.writer()) {
      synthesis_.reason = say("synthesis_taken_over", failed->node, next.name);
    }
    relay_.start(run, orders,
                 {.prompt = {run.conversation, texts_of(synthesis_.proposals)},
                  .sampling = run.likeliest(run.sampling),
                  .member = next,
                  .purpose = Purpose::Join,
                  .depth = 2});
  }

  Synthesis synthesis_;
  Relay relay_;
  std::size_t tried_ = 0;
  bool has_substitutes_ = false;
};

class AnsweringAlone final : public Machine {
 public:
  explicit AnsweringAlone(Sentence reason) : reason_(std::move(reason)) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (!relay_.writer()) {
      relay_.start(run, orders,
                   {.prompt = {run.conversation},
                    .sampling = run.sampling,
                    .member = run.cluster.own(),
                    .purpose = Purpose::Alone});
    } else if (!relay_.waits(run, orders)) {
      orders.end(ending_of(*relay_.writer(), AnswerPath::Alone, reason_));
    }
  }

 private:
  Sentence reason_;
  Relay relay_;
};

}  // namespace

std::unique_ptr<Machine> answer_by(Synthesis synthesis) {
  return std::make_unique<Synthesising>(std::move(synthesis));
}

std::unique_ptr<Machine> answer_in_form(std::vector<TaskPtr> proposals) {
  return answer_by({std::move(proposals), say("own_model_writes_form")});
}

std::unique_ptr<Machine> answer_alone(Sentence reason) {
  return std::make_unique<AnsweringAlone>(std::move(reason));
}

namespace {

/// Returns whether an open proposal is about as long as one that the token limit has cut.
bool is_near_limit(const TaskState& open, const std::vector<TaskPtr>& layer) {
  return std::ranges::any_of(layer, [&](const TaskPtr& other) {
    const std::size_t limit = other->text.size();
    const auto [shorter, longer] = std::minmax({limit, open.text.size()});
    return other->outcome == ProposalOutcome::Cut && longer - shorter <= limit / 4;
  });
}

/// Returns the texts of the proposals, with at most `last_bytes` of the last one.
prompt::ProposalsPtr beginning_of(const std::vector<TaskPtr>& proposals, std::size_t last_bytes) {
  prompt::Proposals texts = *texts_of(proposals);
  texts.back().resize(utf8_prefix(texts.back(), last_bytes).size());
  return std::make_shared<const prompt::Proposals>(std::move(texts));
}

}  // namespace

bool ReadAhead::may_reorder(const RunView& run, const std::vector<TaskPtr>& layer) const {
  // One that ends in a moment keeps its place: there would be no time to read it again.
  const bool ends_soon =
      !read_.empty() && read_.back()->is_open() && is_near_limit(*read_.back(), layer);
  return !run.sampling.seed && !ends_soon;
}

/// Returns the finished proposals and, as the last one, at most one that is open.
std::vector<TaskPtr> ReadAhead::readable(const RunView& run,
                                         const std::vector<TaskPtr>& layer) const {
  std::vector<TaskPtr> order = run.sampling.seed ? layer : in_order(layer);
  std::erase_if(order, [](const TaskPtr& it) { return !it->is_open() && !is_usable(*it); });
  if (may_reorder(run, layer)) {
    const auto open = std::stable_partition(order.begin(), order.end(),
                                            [](const TaskPtr& it) { return !it->is_open(); });
    // It stays with the open one that it has begun, or else takes the longest.
    if (open != order.end() && std::ranges::count(read_, *open) == 0) {
      std::ranges::stable_sort(open, order.end(), std::greater(),
                               [](const TaskPtr& it) { return it->text.size(); });
    }
  }
  const auto open = std::ranges::find_if(order, &TaskState::is_open);
  const bool is_worth_it =
      open != order.end() && (*open)->text.size() >= kTuning.joining.read_step_bytes;
  order.erase(is_worth_it ? open + 1 : open, order.end());
  return order;
}

void ReadAhead::step(const RunView& run, const std::vector<TaskPtr>& layer, Orders& orders) {
  // After a failure, or if the proposals do not fit uncut, further reading would be in vain too.
  if (reader_ && (reader_->is_open() || reader_->error || reader_->prompt_cut)) { return; }
  if (!run.cluster.own_model().can_read_ahead) { return; }
  std::vector<TaskPtr> order = readable(run, layer);
  if (order.empty()) { return; }
  std::size_t bytes = order.back()->text.size();
  const std::size_t step = order.back()->is_open() ? kTuning.joining.read_step_bytes : 1;
  if (order == read_ && bytes < last_bytes_ + step) { return; }
  // If another one finishes first, this one was read in vain, and the engine must soon be free.
  if (order.back()->is_open() && may_reorder(run, layer) &&
      std::ranges::count_if(layer, &TaskState::is_open) > 1) {
    bytes = std::min(bytes, (order == read_ ? last_bytes_ : 0) + 2 * step);
  }
  reader_ = orders.start(
      {.prompt = {run.conversation, beginning_of(order, bytes), prompt::ProposalUse::ReadAhead},
       .sampling = run.sampling,
       .member = run.cluster.own(),
       .purpose = Purpose::ReadAhead});
  read_ = std::move(order);
  last_bytes_ = bytes;
}

std::vector<TaskPtr> ReadAhead::in_order(std::vector<TaskPtr> proposals) const {
  if (read_.empty()) { return proposals; }
  std::ranges::stable_sort(proposals, {}, [&](const TaskPtr& proposal) {
    return std::ranges::find(read_, proposal) - read_.begin();
  });
  return proposals;
}

}  // namespace murmur::moa
