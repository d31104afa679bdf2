#pragma once

#include <vector>

#include "answers/run/machine.h"

namespace murmur::moa {

/// Returns the best of `members` that is idle, and good and quick enough to check the writer.
[[nodiscard]] std::optional<Member> idle_beside(const Member& writer, std::vector<Member> members,
                                                const RunView& run);
/// Returns until when such a member is worth waiting for. Requires that the writer has ended.
[[nodiscard]] Instant end_of_patience(const TaskState& writer, const RunView& run);

/// Checks a short answer that one member streams: by the writer's own probabilities, and by an idle
/// member that answers meanwhile. It never changes the answer, and needs Plan::wants_verdict.
class SecondOpinion {
 public:
  /// Returns the Task::form with which a writer reports its probabilities, or null.
  [[nodiscard]] static prompt::AnswerFormPtr form_for(const RunView& run, const Member& writer);

  /// Asks the best idle one of `members`, if there is one that is good and quick enough.
  void start(const RunView& run, Orders& orders, const Member& writer, std::vector<Member> members);

  /// Call it in every step after the writer has ended. Returns true while waiting is worth it.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders, const TaskState& writer) const;

  /// Adds the verdict to an answer, and remembers a dispute for `best`.
  [[nodiscard]] Ending judged(Ending ending, const RunView& run, const TaskState& writer) const;

 private:
  TaskPtr opinion_;
};

/// Returns the texts that disagreed when this client last asked the run's question, and forgets
/// them.
[[nodiscard]] std::vector<TaskPtr> take_dispute(const RunView& run);

}  // namespace murmur::moa
