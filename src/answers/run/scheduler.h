#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "answers/run/task.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::moa {

/// The size of a task, and the marks by which equal beginnings of prompts are recognised.
struct Workload {
  explicit Workload(const Task& task);

  /// Returns a hash of the whole prompt.
  [[nodiscard]] std::uint64_t key() const { return marks.empty() ? 0 : marks.back(); }

  std::size_t prompt_tokens;  ///< estimated
  std::size_t tokens_max;     ///< of its text
  /// For each block of the prompt, a hash of all text up to its end.
  std::vector<std::uint64_t> marks;
  std::optional<NodeId> cached_on;  ///< see Task
  /// Reading is most of its work, and an engine reads the prompts of a batch one after the other.
  bool mostly_reads;
};

/// Estimates how long members take for tasks. It begins with the reading and writing speeds that
/// they announce, and corrects these by the times that the run sees, which include the network,
/// batches and other people's work.
class Pace {
 public:
  /// An estimate for one attempt, before the correction.
  struct Estimate {
    NodeId node;
    double read_seconds = 0;
    double seconds_per_token = 0;
    std::size_t tokens_max = 0;
  };

  /// `batch` counts the texts that the member writes beside this one. The part of the prompt that
  /// it has cached costs nothing.
  [[nodiscard]] Estimate estimate(const Workload& work, const Member& member,
                                  std::size_t batch) const;
  /// Returns the expected time, with all that is known now; > 0.
  [[nodiscard]] double seconds(const Estimate& estimate) const;

  /// Notes that a member reads this prompt, and so will have it cached.
  void began(const Workload& work, const Member& member);
  void completed(const Estimate& estimate, std::size_t tokens, Duration took);
  /// Returns whether the member has had a task of this run.
  [[nodiscard]] bool knows(NodeId node) const { return members_.contains(node); }

 private:
  struct Known {
    std::deque<std::vector<std::uint64_t>> cached;  // the marks of its last prompt in each slot
    std::optional<double> factor;                   // real time over estimated time
  };

  std::map<NodeId, Known> members_;
  double usual_factor_ = 1;  // the newest, for members without one
  double tokens_ = 0;        // of all completed texts
  double texts_ = 0;
};

/// Gives the tasks of one run to members as their slots become free.
///
/// It plans the waiting tasks in order, each on the slot that would finish it first, and starts
/// those whose slot is free now. So a slow member gets its share of many tasks, but not the last
/// one. A member that is full of other work still gets one task, which waits in its queue; so a run
/// never depends on the events of another. When nothing waits, an idle member repeats a task that
/// it would finish sooner. The time for a decision depends on the window, not on the tasks before.
class Scheduler {
 public:
  struct Placement {
    TaskId task;
    std::size_t member;      ///< an index into the members that were given
    std::uint32_t siblings;  ///< see prompt::Sampling
  };
  struct Decision {
    std::vector<Placement> placed;
    std::vector<TaskId> unplaceable;  ///< no member is left for these; they are removed
  };

  /// `repeats`: whether idle members repeat stragglers.
  explicit Scheduler(bool repeats) : repeats_(repeats) {}

  /// Adds a task behind the waiting ones. One that joins proposals goes first.
  void add(TaskId id, const Task& task);
  /// Forgets a task and its attempts. Unknown ids are ignored.
  void remove(TaskId id);
  /// Takes the end of an attempt. Returns whether its task has ended with it, and is removed. If
  /// not, the task waits again or has another attempt running.
  [[nodiscard]] bool attempt_ended(const TaskState& attempt, Instant now);
  [[nodiscard]] Decision decide(std::span<const Member> members, Instant now);

  /// Returns when decide() may have more to say, unless a task is added or ends before.
  [[nodiscard]] Instant next_decision() const { return next_decision_; }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  struct Running {
    NodeId node;
    Instant since;
    Pace::Estimate estimate;
  };
  struct Entry {
    Workload work;
    std::string model;
    std::shared_ptr<const std::vector<NodeId>> among;
    std::vector<Running> running = {};  // two at most
    std::vector<NodeId> failed_on = {};
    std::uint32_t refusals = 0;
    bool was_repeated = false;
    std::optional<Instant> homeless_since = {};  // no member has its model
  };
  struct Usage {
    std::size_t running = 0;
    Instant rests_until = {};
    Duration rest{0};  // the last one, if it has not succeeded since
  };
  /// The slots of one member, as the seconds until each is free.
  using Slots = std::vector<double>;
  struct Choice {
    std::size_t member;
    double starts_in;
    double ends_in;
  };

  [[nodiscard]] bool is_deadly(const Entry& entry) const;
  [[nodiscard]] std::vector<bool> able_for(const Entry& entry,
                                           std::span<const Member> members) const;
  [[nodiscard]] double seconds_left(const Running& running, Instant now) const;
  [[nodiscard]] std::vector<Slots> slots_of(std::span<const Member> members, Instant now);
  [[nodiscard]] std::optional<Choice> choose(const Entry& entry, std::span<const Member> members,
                                             const std::vector<Slots>& slots);
  [[nodiscard]] bool gives_up(Entry& entry, Instant now);
  void place_waiting(std::span<const Member> members, Instant now, Decision& decision);
  void repeat_stragglers(std::span<const Member> members, Instant now, Decision& decision);
  void place(TaskId id, std::span<const Member> members, std::size_t member, Instant now,
             Decision& decision);
  void keep_neighbours_together(std::vector<Placement>& placed);
  void rest(NodeId node, Duration at_least, Instant now);
  void decide_again_by(Instant at);

  bool repeats_;
  Pace pace_;
  std::map<TaskId, Entry> entries_;
  std::vector<TaskId> waiting_;  // an empty deque would allocate, in every run
  std::map<NodeId, Usage> usage_;
  std::map<std::uint64_t, std::set<NodeId>> deadly_;  // by prompt: the engines that died of it
  Instant next_decision_ = Instant::never();
};

}  // namespace murmur::moa
