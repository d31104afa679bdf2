#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "answers/run.h"
#include "answers/trust/members_test_support.h"
#include "base/overloaded.h"

// A run among scripted members, for the tests of strategies.
namespace murmur::moa::test {

constexpr Instant at(Duration since_start) { return Instant(since_start); }
inline constexpr auto Done = ProposalOutcome::Done;
inline constexpr auto Cut = ProposalOutcome::Cut;
inline constexpr auto Refused = ProposalOutcome::Refused;
inline constexpr auto EngineFailed = ProposalOutcome::EngineFailed;
inline constexpr auto Late = ProposalOutcome::Late;

inline constexpr const char* kOpen = "An open answer, since it has too many words to be closed.";
inline constexpr const char* kOther = "Another answer, which has too many words to be closed, too.";

/// The members of a test. Change them at any time.
struct TestCluster final : Cluster {
  /// This node first. members_with({0.5, 0.7}) makes node-1 and node-2.
  std::vector<Member> all = members_with({0.5});
  OwnModel model;

  Member own() override { return all.front(); }
  OwnModel own_model() override { return model; }
  std::vector<Member> members() override { return all; }
  std::vector<Member> draw(std::optional<std::uint64_t> seed) override {
    seeds.push_back(seed);
    return all;
  }
  ReadingMemory& memory() override { return remembered; }
  std::vector<Dispute>& disputes() override { return disputed; }
  Cached cached_on(const Member& member) override { return cached[member.name]; }
  std::map<std::string, Cached> cached;
  ReadingMemory remembered;
  std::vector<Dispute> disputed;
  std::vector<std::optional<std::uint64_t>> seeds;  ///< of all draws
};

/// Plays the node of one run. The run acts only in act(). A `seat` is an index into the attempts
/// that it started last; an AttemptId names any attempt.
class TestRun {
 public:
  explicit TestRun(const Plan& plan, prompt::Sampling sampling = {},
                   const std::string& question = "Why?")
      : TestRun(plan, std::move(sampling), prompt::Conversation{{prompt::Role::User, question}}) {}
  TestRun(const Plan& plan, prompt::Sampling sampling, prompt::Conversation conversation)
      : run(RunId{7}, with_trace(plan),
            std::make_shared<const prompt::Conversation>(std::move(conversation)),
            std::move(sampling),
            {.texts = 0,
             .own_jobs =
                 plan.strategy.needs == nullptr ? 8 : plan.strategy.needs(plan, 0).own_jobs},
            at(0s)) {}

  /// Lets the run take all steps that are due. Returns what it did last: "ask" for proposals,
  /// "read", "probe", "generate alone", "generate synthesis" or "generate selection", the answer as
  /// "PATH: rest of its text", the kind of failure, or "wait".
  std::string act(Instant now) {
    now_ = now;
    did_ = "wait";
    is_new_ = true;
    while (!ending && run.due() <= now) {
      run.advance(now, cluster, commands_);
      take_commands();
    }
    return ending ? in_words(*ending) : did_;
  }
  /// Does the same, but returns the names of the members that it asked for proposals, if it did.
  /// Neither tells of a second opinion.
  std::string who_is_asked(Instant now = at(0s)) {
    std::string did = act(now);
    if (did != "ask") { return did; }
    std::string names;
    for (const AttemptId id : seats) {
      if (!states.at(id)->task.is_opinion) {
        names += (names.empty() ? "" : " ") + states.at(id)->node;
      }
    }
    return names;
  }

  [[nodiscard]] const TaskState& state(std::size_t seat = 0) const {
    return *states.at(seats.at(seat));
  }
  [[nodiscard]] const Task& task(std::size_t seat = 0) const { return state(seat).task; }

  /// Passes a piece on; returns what the client gets of it.
  std::string send(AttemptId id, const prompt::Delta& delta) {
    if (!states.at(id)->is_open()) { return {}; }  // the run has cut it
    const std::size_t before = seen.size();
    run.wrote(id, delta, now_, commands_);
    take_commands();
    return seen.substr(before);
  }
  std::string write(std::size_t seat, std::string text, Instant now = at(0s)) {
    now_ = std::max(now_, now);
    return send(seats.at(seat), {.text = std::move(text)});
  }
  /// The job in this seat leaves the node's own queue.
  void start(std::size_t seat, Instant now) {
    run.started(seats.at(seat), now_ = now, commands_);
    take_commands();
  }
  void end(AttemptId id, GenerationResult result = {}) {
    if (!states.at(id)->is_open()) { return; }  // the run has cut it
    std::erase(running, id);
    run.ended(id, std::move(result), {}, now_, commands_);
    take_commands();
  }
  void end(std::size_t seat, GenerationResult result = {}, Instant now = at(0s)) {
    now_ = std::max(now_, now);
    end(seats.at(seat), std::move(result));
  }
  /// Writes a whole text.
  void say(AttemptId id, std::string text) {
    send(id, {.text = std::move(text)});
    end(id);
  }
  void say(std::size_t seat, std::string text, Instant now = at(0s)) {
    now_ = std::max(now_, now);
    say(seats.at(seat), std::move(text));
  }

  /// Lets the run act, and returns when it is due next.
  [[nodiscard]] Instant deadline() {
    act(now_);
    return run.due();
  }
  [[nodiscard]] const Answer& answer() const { return std::get<Answer>(ending.value()); }
  [[nodiscard]] const Failure& failure() const { return std::get<Failure>(ending.value()); }
  [[nodiscard]] RunTrace trace() const {
    const Answer* last = ending ? std::get_if<Answer>(&*ending) : nullptr;
    return run.record().trace(last != nullptr ? *last : Answer{}, run.asked());
  }

  TestCluster cluster;
  moa::Run run;
  std::vector<AttemptId> seats;
  std::vector<AttemptId> running;  ///< oldest first
  std::map<AttemptId, TaskPtr> states;
  Duration time_left{0};  ///< of the newest attempt
  std::string seen;       ///< by the client, while it was written
  std::optional<Ending> ending;
  RankingPtr ranking;  ///< the newest
  std::vector<ReadingProgress> progress;

 private:
  static Plan with_trace(Plan plan) {
    plan.trace = std::max(plan.trace, TraceLevel::Final);
    plan.wants_verdict = true;
    return plan;
  }
  static std::string in_words(const Ending& last) {
    if (const auto* failure = std::get_if<Failure>(&last)) {
      return std::string(to_string(failure->kind));
    }
    return std::string(to_string(std::get<Answer>(last).path)) + ": " + std::get<Answer>(last).text;
  }
  static std::string in_words(const Task& task) {
    if (task.purpose == Purpose::Propose) { return "ask"; }
    if (task.purpose == Purpose::ReadAhead) { return "read"; }
    if (task.purpose == Purpose::Probe) { return "probe"; }
    if (task.purpose == Purpose::Alone) { return "generate alone"; }
    return task.prompt.use == prompt::ProposalUse::Select ? "generate selection"
                                                          : "generate synthesis";
  }

  void take_commands() {
    for (Command& command : std::exchange(commands_, {})) {
      std::visit(Overloaded{
                     [&](StartAttempt& start) {
                       if (std::exchange(is_new_, false)) { seats.clear(); }
                       seats.push_back(start.attempt);
                       running.push_back(start.attempt);
                       states.emplace(start.attempt, start.state);
                       time_left = start.time_left;
                       if (!start.state->task.is_opinion) { did_ = in_words(start.state->task); }
                     },
                     [&](StopAttempt& stop) { std::erase(running, stop.attempt); },
                     [&](AnswerPiece& piece) { seen += piece.delta.text; },
                     [&](StartRanking& start) { ranking = start.ranking; },
                     [&](StartWork& start) {
                       start.work();
                       run.worked();
                     },
                     [&](ReadingProgress& news) { progress.push_back(std::move(news)); },
                     [&](Ending& last) { ending = std::move(last); },
                     [](auto&) {},
                 },
                 command);
    }
  }

  Commands commands_;
  Instant now_;
  std::string did_;
  bool is_new_ = true;
};

// --- Runs in layers, on a node whose model was trained to aggregate

inline TestRun make_run(const Plan& plan, prompt::Sampling sampling = {}) {
  TestRun run(plan, std::move(sampling));
  run.cluster.all = {{NodeId{1}, "own", true}};
  run.cluster.model.aggregates = true;
  return run;
}

/// Lets the run open its next layer, with this node and `peers` others, unless it has done so.
inline void open_layer(TestRun& run, std::size_t peers, Instant now = at(0s)) {
  run.cluster.all.resize(1);
  for (std::size_t i = 0; i < peers; ++i) {
    run.cluster.all.push_back({NodeId{i + 2}, "peer-" + std::to_string(i + 1), false});
  }
  run.act(now);
}

struct Proposal {
  const char* text;
  ProposalOutcome outcome = Done;
};

/// Opens a layer and ends all of its proposals.
inline void play_layer(TestRun& run, const std::vector<Proposal>& proposals, Instant now = at(0s)) {
  open_layer(run, proposals.size() - 1, now);
  for (std::size_t seat = 0; seat < proposals.size(); ++seat) {
    run.write(seat, proposals[seat].text);
    run.end(seat, {.outcome = proposals[seat].outcome});
  }
}

/// Lets the run begin the text that it wants from the node's own model, and returns the task.
inline Task begin_text(TestRun& run, Instant now = at(1s)) {
  run.act(now);
  return run.task();
}

inline GenerationResult end_as(ProposalOutcome outcome) {
  GenerationResult end{.outcome = outcome};
  if (outcome == EngineFailed) { end.failure = Failure{FailureKind::EngineFailed, "killed"}; }
  return end;
}

/// Plays the text that the run wants from the node's own model. Returns the answer as "PATH
/// FINISH", or the kind of failure.
inline std::string play_text(TestRun& run, std::string written, ProposalOutcome outcome) {
  begin_text(run);
  run.write(0, std::move(written));
  run.end(0, end_as(outcome));
  std::string last = run.act(at(1s));
  if (!run.ending || std::holds_alternative<Failure>(*run.ending)) { return last; }
  const bool cut = run.answer().finish == prompt::FinishReason::Length;
  return std::string(to_string(run.answer().path)) + (cut ? " length" : " stop");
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
