#pragma once

#include <optional>
#include <utility>

#include "lab/sim/checker.h"

namespace murmur::sim::test {

/// A hand-written history of one node, as input for a checker.
class History {
 public:
  explicit History(Checker& checker) : checker_(checker) {}

  /// Adds a step: the node's input, and its supposed output.
  void step(const node::Input& input, const node::Effects& effects = {}) {
    checker_.on_step({now_, 0, input, effects, core_, now_});
  }
  void wait(Duration time) { now_ = now_ + time; }

  /// Returns a real node with the same history, with which checkers can compare.
  [[nodiscard]] node::NodeCore& core() { return core_; }
  void real_step(const node::Input& input) {
    node::Effects effects;
    core_.step(now_, input, effects);
    step(input, effects);
  }
  [[nodiscard]] Instant now() const { return now_; }

 private:
  static node::Setup setup() {
    node::Setup setup;
    setup.self = {NodeId{1}, "node-1"};
    return setup;
  }

  Checker& checker_;
  node::NodeCore core_{setup()};
  Instant now_;
};

inline constexpr auto kPropose = queueing::JobClass::Propose;

inline node::PromptSubmitted prompt(std::uint64_t request, moa::Plan plan = {}) {
  const prompt::Conversation question{{prompt::Role::User, "why?"}};
  return {RequestId{request}, {{std::make_shared<const prompt::Conversation>(question)}}, plan};
}

inline node::ProposalAsked asked(std::uint64_t request) {
  node::ProposalAsked input;
  input.request = RequestId{request};
  input.propose.prompt.conversation = prompt(0).chat.prompt.conversation;
  input.propose.time_left = std::chrono::seconds(60);
  return input;
}

inline node::ReplyEnd answered(std::uint64_t request) {
  return {RequestId{request}, prompt::GenerationEnd{}};
}

inline node::JobEnded job_done(std::uint64_t job) { return {JobId{job}, prompt::GenerationEnd{}}; }

}  // namespace murmur::sim::test
