#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "answers/run/machine.h"
#include "lab/sim/names.h"
#include "lab/sim/world.h"

namespace murmur::sim::test {

/// Has any members write Plan::samples texts, each for another prompt. Fails if one of them fails.
class ManyTasks final : public moa::Machine {
 public:
  void step(const moa::RunView& run, const moa::Event& event, moa::Orders& orders) override {
    if (event.kind == moa::Event::Kind::Ended) {
      if (!moa::is_usable(*event.task)) {
        return orders.end(Failure{FailureKind::NoProposals, event.task->detail});
      }
      if (++ended_ == run.plan.samples) {
        return orders.end(moa::as_answer(*event.task, moa::AnswerPath::Draft, "all are done"));
      }
    }
    for (std::size_t room = run.room; room > 0 && begun_ < run.plan.samples; --room) {
      const prompt::Message part{prompt::Role::User,
                                 text_of(1) + " token of part " + std::to_string(++begun_)};
      (void)orders.start({.prompt = {std::make_shared<const prompt::Conversation>(1, part)}});
    }
  }

 private:
  std::uint32_t begun_ = 0;
  std::uint32_t ended_ = 0;
};

inline moa::Plan plan_of_tasks(std::uint32_t tasks) {
  return {.strategy = {.name = "many-tasks", .make = moa::make_machine<ManyTasks>},
          .samples = tasks};
}

inline constexpr double kTaskTokens = 100;

/// Returns devices that write 10, 10, 20 and 40 tokens per second, and read a hundred times as
/// fast. Each further text in a batch costs a quarter of the first one.
inline WorldOptions unequal_devices(std::size_t slots = 1) {
  WorldOptions options{.nodes = 4, .slots = slots, .engines = {}};
  for (const double speed : {10, 10, 20, 40}) {
    TokenProfile profile{{100 * speed}, {}};
    for (std::size_t others = 0; others < slots; ++others) {
      profile.decode_tokens_per_s.push_back(speed / (1 + 0.25 * static_cast<double>(others)));
    }
    options.engines.push_back({.service = Distribution::constant(kTaskTokens), .tokens = profile});
  }
  return options;
}

}  // namespace murmur::sim::test
