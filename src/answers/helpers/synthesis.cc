#include "answers/helpers/synthesis.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/helpers/proposals.h"
#include "answers/helpers/relay.h"
#include "answers/tuning.h"
#include "base/say.h"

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
    if (run.cluster.own_model().is_gone) { add_substitutes(run); }
    if (writers.empty()) { return writers.push_back(run.cluster.own()); }
    synthesis_.reason = say("written_for_node", run.cluster.own().name, writers.front().name);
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
                  .sampling = run.sampling,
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

}  // namespace murmur::moa
