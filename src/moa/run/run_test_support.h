#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "moa/run/run.h"

// Short names for the tests of Run.
namespace murmur::moa::test {

constexpr Instant at(Duration since_start) { return Instant(since_start); }
inline constexpr auto Done = ProposalOutcome::Done;
inline constexpr auto Cut = ProposalOutcome::Cut;
inline constexpr auto Refused = ProposalOutcome::Refused;
inline constexpr auto EngineFailed = ProposalOutcome::EngineFailed;
inline constexpr auto Late = ProposalOutcome::Late;

inline constexpr const char* kOpen = "An open answer, since it has too many words to be closed.";
inline constexpr const char* kOther = "Another answer, which has too many words to be closed, too.";

inline Run make_run(const Plan& plan, prompt::Sampling sampling = {}) {
  auto conversation =
      std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "Why?"});
  return {RunId{7}, plan, std::move(conversation), std::move(sampling), at(0s)};
}

/// Returns the seats of this node and `peers` others.
inline std::vector<Member> seats(std::size_t peers) {
  std::vector<Member> all{{NodeId{1}, "own", true}};
  for (std::size_t i = 0; i < peers; ++i) {
    all.push_back({NodeId{i + 2}, "peer-" + std::to_string(i + 1), false});
  }
  return all;
}

struct Proposal {
  const char* text;
  ProposalOutcome outcome = Done;
};

/// Opens a layer and ends all of its proposals.
inline void play_layer(Run& run, const std::vector<Proposal>& proposals, Instant now = at(0s)) {
  run.open_layer(seats(proposals.size() - 1), now);
  for (std::size_t seat = 0; seat < proposals.size(); ++seat) {
    run.append(seat, proposals[seat].text, now);
    run.end(seat, {.outcome = proposals[seat].outcome}, now);
  }
}

/// Returns "ask", "generate PATH", "PATH: text", or the kind of failure.
inline std::string in_words(const Step& step) {
  if (const auto* task = std::get_if<Generate>(&step)) {
    return "generate " + std::string(to_string(task->path));
  }
  if (const auto* answer = std::get_if<Answer>(&step)) {
    return std::string(to_string(answer->path)) + ": " + answer->text;
  }
  if (const auto* failure = std::get_if<Failure>(&step)) {
    return std::string(to_string(failure->kind));
  }
  return "ask";
}

inline Step next(const Run& run, Instant now,
                 prompt::SelectionMode selection_mode = prompt::SelectionMode::Number) {
  return run.next(now, {selection_mode, true});
}

/// Closes the layer if the next step is due, and returns that in words; else "wait".
inline std::string what_next(Run& run, Instant now) {
  if (!run.due(now)) { return "wait"; }
  run.close_layer();
  return in_words(next(run, now));
}

/// Begins the text that the run wants from the node's own model, and returns the task.
inline Generate begin_text(Run& run, Instant now = at(1s),
                           prompt::SelectionMode selection_mode = prompt::SelectionMode::Number) {
  const Step step = next(run, now, selection_mode);
  run.begin_text(std::get<Generate>(step), "own");
  return std::get<Generate>(step);
}

inline GenerationResult end_as(ProposalOutcome outcome) {
  GenerationResult end{.outcome = outcome};
  if (outcome == EngineFailed) { end.failure = Failure{FailureKind::EngineFailed, "killed"}; }
  return end;
}

/// Plays the text that the run wants from the node's own model. Returns the next step as "PATH
/// FINISH", or the kind of failure.
inline std::string play_text(Run& run, std::string_view written, ProposalOutcome outcome) {
  begin_text(run);
  (void)run.push_text(written, at(1s));
  run.end_text(end_as(outcome));
  const Step step = next(run, at(1s));
  const auto* answer = std::get_if<Answer>(&step);
  if (answer == nullptr) { return in_words(step); }
  const bool cut = answer->finish == prompt::FinishReason::Length;
  return std::string(to_string(answer->path)) + (cut ? " length" : " stop");
}

inline std::string times(std::string_view unit, int count) {
  std::string out;
  for (int i = 0; i < count; ++i) { out += unit; }
  return out;
}

/// Returns more than AnswerGate holds back, without a loop.
inline std::string long_prose() {
  std::string text;
  for (int word = 1; text.size() < 300; ++word) {
    text += std::to_string(word * word) + " apples ";
  }
  return text;
}

}  // namespace murmur::moa::test
