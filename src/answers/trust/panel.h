#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "answers/trust/estimate.h"
#include "answers/votes/asked.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::moa {

class Reliability;

/// A node that may be asked, this one included.
struct Member {
  NodeId node;
  std::string name;
  bool own = false;   ///< this node
  std::string model;  ///< its key: equal for equal models; empty: not known
  std::uint64_t parameters = 0;
  std::uint32_t context_tokens = 0;  ///< 0: not known
  Skills skills;
  double seconds = 0;  ///< until it has written an answer of usual length, its queue included
  bool busy = false;   ///< it has no free slot
  Claim claim = Claim::Open;
  std::string model_name = {};  ///< for people; empty: not known
  bool is_stranger = false;     ///< its model is not known, and it was never asked beside others
  bool is_model_known = true;   ///< false: a peer that was named by hand and has not answered yet
  // For the scheduler.
  std::uint32_t slots = 1;       ///< texts that it writes at once; 1 if that is not known
  std::uint32_t other_jobs = 0;  ///< those that it is known to have, without the asking run's
  double wait_seconds = 0;       ///< the part of `seconds` that is spent in its queue
  double read_per_s = 0;         ///< tokens of a prompt; 0: not known
  double write_per_s = 0;        ///< tokens of one text; 0: not known
  std::uint32_t jobs = 0;        ///< like other_jobs, with those of other nodes that it reports
  bool can_think = false;        ///< its model thinks first if it is told to
  bool runs_own_engine = false;  ///< so it can continue a text, and report probabilities
  bool lacks_tools = false;      ///< it is known that its model cannot call any

  [[nodiscard]] Source source() const { return {own ? "" : name, model, parameters}; }
  /// Returns its model's odds of being right, over all kinds of question.
  [[nodiscard]] double odds() const {
    double accuracy = 0;
    for (const Wanted kind : kKinds) { accuracy += skills[kind].expected() / kKinds.size(); }
    return accuracy / (1 - accuracy);
  }
  /// Sets its skills in a script, and its claim, to what this node (`self`) has learned.
  void rate(const Reliability& reliability, const Source& self, document::Script script);
};

/// Puts each of these rated members behind those for which Reliability::size_decides(), by at least
/// what their sizes suggest. A few answers in the exam would otherwise decide by chance.
/// Between two models of the catalogue, its ranking goes before their sizes.
void defer_to_larger(std::span<Member> members, const Reliability& reliability,
                     document::Script script);

/// What the client wants more of.
enum class Effort {
  Fast,      ///< a quick answer
  Balanced,  ///< a good answer that does not take much longer
  Best,      ///< the best answer, however long it takes
};

/// Returns the members to ask, the best first, as indices. At most `others_max` are other nodes.
///
/// The first is the one with the highest Skill::proven() for this kind. If it takes twice as
/// long as another one, its odds of being right must be better by a factor that depends on the
/// effort. It is never an unknown or refuted peer, if there is another. Others join it only if
/// their votes are expected to correct it more often than they mislead; never if answers of this
/// kind can't be compared. With `checks`, all that are not busy join, up to the limits, to learn
/// how reliable they are.
[[nodiscard]] std::vector<std::size_t> choose_panel(std::span<const Member> members, Wanted kind,
                                                    std::size_t others_max, Effort effort,
                                                    bool checks);

/// Returns the members in the order of their reliability for this kind, whatever their speeds.
[[nodiscard]] std::vector<Member> by_strength(std::vector<Member> members, Wanted kind);

/// Returns how long to wait for a busy member to begin, before an idle one is the better choice by
/// the rule of choose_panel(). Returns Duration::max() if `chosen` is idle or all are busy.
[[nodiscard]] Duration worth_waiting(const Member& chosen, std::span<const Member> members,
                                     Wanted kind, Effort effort);

/// Returns the expected share of right answers if these members vote, each with its vote_weight().
/// It weighs two extremes: all wrong answers are equal, with a chance of one in wrong_answers(), or
/// no two of them are. Requires at most kPanelMax members.
[[nodiscard]] double accuracy_of_vote(std::span<const double> accuracies, Wanted kind);
inline constexpr std::size_t kPanelMax = 8;

/// Returns whether a run should also ask idle members that its answer does not need, to learn how
/// reliable they are on the user's own questions. Every run does so while a model is new, and later
/// one in twenty. Two models are not compared once they have taken the exam.
///
/// `chance` is drawn in [0, 1).
[[nodiscard]] bool should_compare(std::span<const Member> members, Wanted kind, double chance);

/// Rearranges `order`, which has the best member first, for a run that compares members and may ask
/// `others_max` other nodes. The best one stays first if there is room for others. One idle member
/// with each other model follows, those that were asked least first. Copies of this node's model
/// take the seats that are left, if that model leads.
void order_for_comparison(std::vector<std::size_t>& order, std::span<const Member> members,
                          Wanted kind, std::size_t others_max);

}  // namespace murmur::moa
