#include "moa/helpers/synthesis.h"

#include <cstddef>
#include <utility>

#include "base/say.h"
#include "moa/helpers/proposals.h"
#include "moa/helpers/relay.h"

namespace murmur::moa {
namespace {

class Synthesising final : public Machine {
 public:
  explicit Synthesising(Synthesis synthesis) : synthesis_(std::move(synthesis)) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (relay_.waits(run, orders)) { return; }
    const TaskPtr& writer = relay_.writer();
    if (writer && !(is_useless(*writer) && relay_.can_continue(run))) {
      return orders.end(ending_of(*writer, AnswerPath::Synthesis, synthesis_.reason));
    }
    const std::optional<Failure> obstacle = run.obstacle();
    std::vector<Member>& writers = synthesis_.writers;
    // A prompt that may have ended two engines goes to no further peer.
    while (writer && run.failed_engines.is_suspect() && tried_ < writers.size() &&
           !writers[tried_].own) {
      ++tried_;
    }
    if (!obstacle && (!writer || tried_ < writers.size())) { return start_next(run, orders); }
    if (synthesis_.draft && !run.plan.formed && !(writer && writer->task.gate->anything_sent())) {
      Sentence fault = writer ? say("no_synthesis", outcomes_of({&writer, 1})) : obstacle->message;
      return orders.end(as_answer(*synthesis_.draft, AnswerPath::Draft, std::move(fault)));
    }
    if (!writer) { return orders.end(*obstacle); }
    orders.end(ending_of(*writer, AnswerPath::Synthesis, synthesis_.reason));
  }

 private:
  void start_next(const RunView& run, Orders& orders) {
    std::vector<Member>& writers = synthesis_.writers;
    if (const TaskPtr& failed = relay_.writer()) {
      synthesis_.reason = say("synthesis_taken_over", failed->node, writers[tried_].name);
    }
    relay_.start(run, orders,
                 {.prompt = {run.conversation, texts_of(synthesis_.proposals)},
                  .sampling = run.sampling,
                  .member = writers.empty() ? run.cluster.own() : std::move(writers[tried_]),
                  .purpose = Purpose::Join,
                  .depth = 2});
    ++tried_;
  }

  Synthesis synthesis_;
  Relay relay_;
  std::size_t tried_ = 0;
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
