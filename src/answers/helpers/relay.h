#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "answers/run/machine.h"
#include "base/say.h"
#include "base/time.h"

namespace murmur::moa {

/// Has one member at a time write the answer while the client watches. If a writer fails, the next
/// one continues the text that the client has seen. If its model is much weaker, the run ends
/// instead, or it begins anew if the client has seen nothing.
class Relay {
 public:
  /// Starts a writer, and sets the task's gate. Requires Task::member, and that the one before has
  /// ended and can_continue(). A peer is cancelled if it shows no sign of work within
  /// `starts_within`, or pauses for longer than the layer deadline. It gets more time to read a
  /// long prompt, and if no other member is left.
  TaskPtr start(const RunView& run, Orders& orders, Task task,
                Duration starts_within = Duration::max());
  /// Gives the gates of further writers AnswerGate::hold_while().
  void hold_while(AnswerGate::Doubt doubt) { doubt_ = doubt; }
  /// Takes a shown task that has ended as the writer so far.
  void follow(TaskPtr writer) {
    writer_ = std::move(writer);
    odds_ = writer_->task.member ? writer_->task.member->odds() : 0;
  }
  /// Call it in every step. Returns true while a writer works.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders) const;

  /// Returns the newest writer's task, or null.
  [[nodiscard]] const TaskPtr& writer() const { return writer_; }
  /// Returns whether the writers so far have left text that the next one has to continue.
  [[nodiscard]] bool is_begun(const RunView& run) const;
  /// Leaves out the members that are too weak to continue the text, unless all are.
  [[nodiscard]] std::vector<Member> fit_among(std::vector<Member> members,
                                              const RunView& run) const;
  /// Returns whether another writer may follow. Nobody can continue a tool call or a schema.
  [[nodiscard]] bool can_continue(const RunView& run) const;

 private:
  [[nodiscard]] Instant gives_up_at(const RunView& run) const;

  TaskPtr writer_;
  AnswerGate::Doubt doubt_ = nullptr;
  Duration starts_within_ = Duration::max();
  Duration pause_max_{0};
  Duration reading_max_{0};  // if longer, it is the limit until the writer has text
  double odds_ = 0;          // of the model that has begun the text; 0: not known
  std::size_t writers_ = 0;  // so far
};

/// Returns whether a shown task has failed, or has ended without any text.
[[nodiscard]] bool is_useless(const TaskState& writer);
/// Returns whether a task has ended because its engine or its member went.
[[nodiscard]] bool was_lost(const TaskState& writer);
/// Returns the rest of a shown task's text as the answer, or the failure that ended it.
[[nodiscard]] Ending ending_of(const TaskState& writer, AnswerPath path, Sentence reason);

/// Cancels the task at this time. Returns whether it is open.
[[nodiscard]] bool waits_until(Instant limit, const TaskPtr& task, CancelReason reason,
                               const RunView& run, Orders& orders);

/// Waits for a shown task of the node's own model that a draft can replace. While the client has
/// seen nothing of it, a pause of more than the layer deadline ends it as Late. Call it in every
/// step; it returns true while the task is open.
[[nodiscard]] bool waits_unless_stalled(const TaskPtr& task, const RunView& run, Orders& orders);

}  // namespace murmur::moa
