#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/exam/calls.h"
#include "answers/exam/generated.h"
#include "answers/exam/schedule.h"
#include "base/ids.h"
#include "base/time.h"
#include "node/events.h"
#include "node/exam_answers.h"
#include "node/run_cluster.h"

namespace murmur::node {

enum class ExamState : std::uint8_t { Off, Open, Done };

/// Examines the node's own model and those of its peers while the node has nothing else to do
/// (docs/dev/answering.md). Each member has at most one open question; answers/exam/schedule.h
/// chooses it. Only the own model takes the part on calls, because only its engine gives the help.
class Examiner {
 public:
  /// Without `questions`, it does nothing. `answers` must outlive it.
  Examiner(NodeParts node, ExamAnswers& answers, moa::ExamQuestions questions);

  /// Takes back all open questions, and asks none for a while. The node stops its own spare jobs.
  void give_way(Instant now, Effects& out);
  /// Asks the questions that are due. Requires that the node has no other work.
  void settle(Instant now, Effects& out);
  [[nodiscard]] Instant next_deadline() const { return look_at_; }

  /// Returns the peer that was asked; nothing if this is no open call of the exam.
  [[nodiscard]] std::optional<NodeId> peer_of(CallId call) const;
  // These do nothing if the member has no open question.
  void add_text(NodeId member, const prompt::Delta& delta);
  void end(Instant now, NodeId member, const prompt::GenerationEnd& end);
  void fail(Instant now, NodeId member, const Failure& failure, Effects& out);
  /// Takes back the question of a peer that is gone.
  void forget(NodeId peer, Effects& out);

  [[nodiscard]] std::vector<moa::Source> examinees(Instant now) const;
  /// Returns the state of one member's exam. `members` are the examinees().
  [[nodiscard]] ExamState state_of(const moa::Source& member,
                                   std::vector<moa::Source> members) const;
  /// Returns whether its last look found nothing to ask, and it waits for no answer.
  [[nodiscard]] bool is_done() const { return !questions_ || (open_.empty() && done_with_); }

 private:
  struct OpenQuestion {
    moa::ExamQuestion question;
    moa::Topic topic;  ///< has_tools: it belongs to the part on calls, and has no `question`
    std::uint32_t number = 0;
    std::variant<JobId, CallId> work;
    Instant due;
    std::string text = {};
    bool thinks = false;  ///< it is a moa::ThinkingTrial with thoughts
    moa::ToolsCalled called = {};
    bool has_failed = false;
  };
  /// How a member has behaved in this exam.
  struct Conduct {
    Instant rests_until;
    Duration pause{0};
    std::uint32_t failures = 0;  ///< since its last answer, unless it was only busy
    bool was_late = false;
    bool thinks = false;  ///< it has used up its tokens before it began to answer
  };
  /// Everything on which the choice of questions depends.
  struct Situation {
    std::vector<moa::Source> members;
    std::uint64_t recorded = 0;
    std::size_t scripts = 0;
    bool has_calls_left = false;

    friend bool operator==(const Situation&, const Situation&) = default;
  };

  void look(Instant now, Effects& out);
  void count_questions();
  [[nodiscard]] std::vector<moa::Topic> topics_for(const moa::Source& member) const;
  void ask(Instant now, const moa::Member& member, moa::ThinkingTrial turn, Effects& out);
  [[nodiscard]] bool has_calls_left() const;
  void ask_for_calls(Instant now, Effects& out);
  void ask_own_model(Instant now, OpenQuestion open, prompt::ChatGeneration chat, Effects& out);
  void take_back(const OpenQuestion& open, Effects& out);
  void grade(Instant now, NodeId member, const OpenQuestion& open);

  NodeParts node_;
  ExamAnswers& answers_;
  moa::ExamQuestions questions_;
  std::map<moa::Topic, std::uint32_t> lengths_;  // how many questions each topic has
  std::map<NodeId, OpenQuestion> open_;
  std::map<NodeId, Conduct> conduct_;
  Instant look_at_ = Instant::never();
  bool is_under_way_ = false;
  std::optional<Situation> done_with_;  // in which nobody needs a question
};

}  // namespace murmur::node
