#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "answers/run/reading_memory.h"
#include "answers/run/strategy.h"
#include "answers/run/task.h"
#include "answers/trace/reading_report.h"
#include "answers/votes/asked.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/time.h"

// Everything that a strategy sees and may do.
namespace murmur::moa {

/// The abilities of the node's own model, for one run.
struct OwnModel {
  /// How it names the proposal that it selects.
  prompt::SelectionMode selection_mode = prompt::SelectionMode::Number;
  bool aggregates = false;      ///< it was trained to aggregate
  bool is_needed = false;       ///< the client wants several answers, which no peer writes
  bool can_read_ahead = false;  ///< its engine keeps the prompts that it has read, and is idle
  std::string reranker = {};    ///< the model that Orders::rank() uses; empty: there is none
  bool is_gone = false;         ///< it refuses every task, until further notice
};

/// Texts with different answers to one question (helpers/second_opinion.h).
struct Dispute {
  std::uint64_t key = 0;
  std::vector<TaskPtr> texts = {};
};

/// The nodes that a run may ask. Each call describes them as they are now.
class Cluster {
 public:
  virtual ~Cluster() = default;
  /// Returns this node, without its skills and speeds. It takes tasks before its engine is ready.
  [[nodiscard]] virtual Member own() = 0;
  [[nodiscard]] virtual OwnModel own_model() = 0;
  /// Returns all that are up and can serve this request, this node first; in a large cluster, some
  /// of them. May be empty.
  [[nodiscard]] virtual std::vector<Member> members() = 0;
  /// Returns this node and the peers that Plan::fan_out and Plan::choice draw, by name alone. The
  /// same seed draws the same peers. A node whose model is gone is left out, unless it is alone.
  [[nodiscard]] virtual std::vector<Member> draw(std::optional<std::uint64_t> seed) = 0;
  [[nodiscard]] virtual ReadingMemory& memory() = 0;
  /// Returns the newest ones of this node.
  [[nodiscard]] virtual std::vector<Dispute>& disputes() = 0;
  /// Returns how many runs this node has had open at once just now, this one included.
  [[nodiscard]] virtual std::size_t runs_at_once() { return 1; }

  struct Cached {
    std::size_t tokens = 0;
    bool may_be_fetched = false;  ///< by another member with the same model
  };
  /// Returns how much of the run's conversation a member has probably still in its store.
  [[nodiscard]] virtual Cached cached_on(const Member& /*member*/) { return {}; }
};

/// The engines that failed on a run's prompt.
struct FailedEngines {
  bool own = false;
  /// Includes peers whose engine died of it earlier: a client that repeats its request must not
  /// reach further engines.
  std::size_t others = 0;

  /// Returns whether the prompt may be the cause. Then no further peer is asked.
  [[nodiscard]] bool is_suspect() const { return (own ? 1 : 0) + others > 1; }
  /// Returns whether the node's own engine is among several. Then no engine is asked again.
  [[nodiscard]] bool ends_all() const { return own && others > 0; }
};

/// The run, as its strategy sees it in one step.
struct RunView {
  RunId id;
  Instant now;
  Instant deadline;  ///< the strategy is woken then, and must end the run in that step
  const Plan& plan;
  const prompt::ConversationPtr& conversation;
  const Asked& asked;                ///< what its question asks for
  const prompt::Sampling& sampling;  ///< the client's, with a temperature
  Cluster& cluster;
  std::size_t room;  ///< how many more tasks without a member may start in this step
  FailedEngines failed_engines;
  bool client_set_temperature;

  [[nodiscard]] bool is_out_of_time() const { return now >= deadline; }
  /// Returns why no model can write more, or nothing.
  [[nodiscard]] std::optional<Failure> obstacle() const;
  /// Returns the client's sampling for a proposal, with a limit to its length and a seed of its
  /// own: with one seed for all, equal models would propose equal texts.
  [[nodiscard]] prompt::Sampling sampling_for(std::uint32_t layer, std::size_t seat) const;
  /// Returns `drawn` for a text that decides: at temperature 0, unless the client has set one.
  [[nodiscard]] prompt::Sampling likeliest(prompt::Sampling drawn) const;
  /// Returns the seed for drawing the proposers of a layer, if the client set a seed. So the same
  /// request asks the same peers again, whatever else the node has drawn.
  [[nodiscard]] std::optional<std::uint64_t> draw_seed(std::uint32_t layer) const;
};

/// Returns how long a peer may say that it works without sending any output.
[[nodiscard]] Duration time_believed(const Plan& plan);

/// The reason for a step. The tasks may show later news already.
struct Event {
  enum class Kind {
    Begun,   ///< the first step of a machine
    Worked,  ///< an open task with a member has more text, or another sign of work
    Ended,   ///< a task has ended; once for each task that the strategy did not cancel
    Woken,   ///< the time of Orders::wake_at() has come, or the deadline
    Ranked,  ///< a Ranking has ended
    Done,    ///< the work of Orders::work() has ended
  };
  Kind kind = Kind::Begun;
  TaskPtr task = nullptr;  ///< for Worked and Ended
};

/// The end of a run that has an answer.
struct Answer {
  std::string text;  ///< the part of the answer that the client has not seen yet
  AnswerPath path = AnswerPath::Synthesis;
  Sentence reason;  ///< why this path
  prompt::FinishReason finish = prompt::FinishReason::Stop;
  GenerationTrace written;  ///< the generation that the answer came from
  TaskId from = {};         ///< and its task
  /// Set if the run has documents. The run adds who has read how much.
  std::shared_ptr<const ReadingReport> reading = nullptr;
  std::optional<VoteCount> vote = {};
  std::vector<Sentence> remarks = {};  ///< see RunTrace
  std::vector<Sentence> checks = {};
  bool is_corrected = false;  ///< code has changed the text, so every client gets the remarks
};
using Ending = std::variant<Answer, Failure>;

/// Returns the text of a task that has ended, or the rest of it if it was shown, as the answer.
[[nodiscard]] Answer as_answer(const TaskState& task, AnswerPath path, Sentence reason);

/// Texts that the node's reranker scores. It ends without scores if the reranker fails.
struct Ranking {
  std::string query;
  std::vector<std::string> texts;
  bool is_open = true;
  std::vector<double> scores = {};  ///< one for each text; higher is better
  Sentence failure = {};
};
using RankingPtr = std::shared_ptr<const Ranking>;

class Orders;

/// The state of a strategy in one run: an event comes in, and orders go out.
class Machine {
 public:
  virtual ~Machine() = default;
  virtual void step(const RunView& run, const Event& event, Orders& orders) = 0;
};

/// Collects what a strategy wants in one step. After the step, the run must have an open task, a
/// time to wake, a successor or an end.
class Orders {
 public:
  /// Starts a task. One without a member requires RunView::room.
  TaskPtr start(Task&& task);
  TaskPtr start(const Task& task) { return start(Task(task)); }
  /// Ends a task as Late, at once. Does nothing if it has ended.
  void cancel(const TaskPtr& task, CancelReason reason = CancelReason::Late);
  /// Starts a ranking, and gives up an earlier one. Requires OwnModel::reranker. The strategy must
  /// limit its wait with wake_at().
  RankingPtr rank(std::string query, std::vector<std::string> texts);
  /// Has slow work done beside the node's other requests. It must own all that it touches, since
  /// the run may end meanwhile. The strategy must leave that alone, and order no more work, until
  /// Event::Kind::Done.
  void work(std::function<void()> work) { work_ = std::move(work); }
  /// Tells a client that watches that so many further parts will be read, in about this time.
  void expect(std::uint32_t parts, std::optional<Duration> time) { expected_ = {parts, time}; }
  /// Sends the client the next piece of an answer that no single task writes.
  /// Requires a text as Delta::is_disarmed describes it.
  void show(std::string_view text) { shown_ += text; }

  /// Asks for a step at this time, unless another step comes first. The earliest time counts.
  void wake_at(Instant at);
  /// Lets another machine go on with the run. Open tasks stay open.
  void hand_over(std::unique_ptr<Machine> successor);
  /// Ends the run, and cancels its open tasks.
  void end(Ending ending);

 private:
  friend class Run;
  Orders(IdSequence<TaskId>& ids, Wanted kind, Instant now) : ids_(ids), kind_(kind), now_(now) {}

  IdSequence<TaskId>& ids_;
  Wanted kind_;
  Instant now_;
  std::vector<std::shared_ptr<TaskState>> started_;
  std::vector<TaskPtr> cancelled_;
  Instant wake_ = Instant::never();
  std::unique_ptr<Machine> successor_;
  std::optional<Ending> ending_;
  std::string shown_;
  std::shared_ptr<Ranking> ranking_;
  std::function<void()> work_;
  std::optional<std::pair<std::uint32_t, std::optional<Duration>>> expected_;
};

/// Returns a new machine of this type, for Strategy::make.
template <class SomeMachine>
[[nodiscard]] std::unique_ptr<Machine> make_machine() {
  return std::make_unique<SomeMachine>();
}

}  // namespace murmur::moa
