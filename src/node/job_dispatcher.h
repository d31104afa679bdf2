#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/trust/repetition.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "node/events.h"
#include "node/queueing/job_queue.h"
#include "node/queueing/service_times.h"

namespace murmur::node {

// The owner of a job is what waits for its text.
struct AttemptOfRun {
  RunId run;
  moa::AttemptId attempt;
};
struct AnswerOfRequest {
  RequestId request;
  /// A peer's client watches it, so the peer is also told of work that gives no text yet.
  bool is_watched = false;
};
struct AnswerInExam {};
using JobOwner = std::variant<AttemptOfRun, AnswerOfRequest, AnswerInExam>;

/// Returns the refusal of a job that may only use spare time.
[[nodiscard]] Failure no_spare_time();

/// Manages every generation of this node. It takes jobs from runs and requests, queues them, and
/// starts them on the engine. It remembers the owner of each job and measures its times.
class JobDispatcher {
 public:
  JobDispatcher(queueing::QueueLimits limits, std::size_t slots) : queue_(limits, slots) {}

  /// Queues a job, or returns why it cannot. Jobs for the local model alone go into the owner's
  /// line.
  [[nodiscard]] std::variant<JobId, Failure> offer(Instant now, JobOwner owner,
                                                   queueing::JobClass job_class,
                                                   prompt::Generation&& generation,
                                                   const queueing::Demand& demand, Effects& out);
  /// Queues a job of a run in the places that the run `reserved`; fails only without an engine.
  [[nodiscard]] std::variant<JobId, Failure> offer_reserved(Instant now, JobOwner owner,
                                                            queueing::JobClass job_class,
                                                            prompt::Generation&& generation,
                                                            queueing::Demand reserved,
                                                            queueing::Line line, Effects& out);
  /// Starts a job that only uses spare time, or returns why it cannot now. The queue does not know
  /// such a job, so it is no load, and makes nobody avoid this node. There is no notice about it.
  [[nodiscard]] std::variant<JobId, Failure> start_spare(Instant now, JobOwner owner,
                                                         prompt::Generation&& generation,
                                                         Effects& out);
  /// Takes a job of a batch, or returns why it cannot now. It is like a spare one, but waits for a
  /// slot behind others of its kind, and for an engine that is set aside.
  [[nodiscard]] std::variant<JobId, Failure> offer_background(Instant now, JobOwner owner,
                                                              queueing::JobClass job_class,
                                                              prompt::Generation&& generation);
  /// Cancels one spare job or, `with_background`, one of a batch. Returns its owner, or nothing if
  /// there is none.
  [[nodiscard]] std::optional<JobOwner> stop_spare(bool with_background, Effects& out);
  /// Reserves places for a run, or returns why it cannot.
  [[nodiscard]] std::optional<Failure> reserve(Instant now, const queueing::Demand& demand);
  void release(const queueing::Demand& demand) { queue_.release(demand); }

  /// Cancels a job. Its owner gets nothing more from it. A running job keeps its slot until the
  /// engine has ended it. Unknown ids are ignored.
  void cancel(JobId job, Effects& out);

  /// Counts a piece of text. Returns the owner of the job, or nothing if the job was cancelled.
  [[nodiscard]] std::optional<JobOwner> generated(Instant now, JobId job,
                                                  const prompt::Delta& delta);

  /// Returns whether the job is a proposal that loops. Always false once it was cancelled.
  [[nodiscard]] bool rambles(JobId job) const;

  struct Ended {
    JobOwner owner;
    prompt::GenerationEnd end = {};  ///< its times and generated tokens, as measured here
    queueing::JobClass job_class = queueing::JobClass::Local;
  };
  /// Returns what a job has taken so far. Requires that it was not cancelled.
  [[nodiscard]] Ended so_far(Instant now, JobId job) const;
  /// Frees the slot. Returns the owner of the job and what it took, or nothing if it was cancelled.
  [[nodiscard]] std::optional<Ended> ended(Instant now, JobId job, bool completed, Effects& out);

  void engine_ready();
  /// Makes jobs wait until engine_ready().
  void pause() {
    engine_ = EngineState::Aside;
    is_loss_lasting_ = false;
  }
  /// Returns whether the engine is ready, or returns as soon as a job needs it.
  [[nodiscard]] bool takes_jobs() const {
    return engine_is_ready() || engine_ == EngineState::Aside;
  }
  [[nodiscard]] bool engine_is_ready() const { return engine_ == EngineState::Ready; }
  /// Returns whether the engine was lost, and no quick restart follows.
  [[nodiscard]] bool engine_is_gone() const { return engine_ == EngineState::Gone; }
  /// Returns the refusal of every job while the engine is gone.
  [[nodiscard]] Failure engine_gone() const;
  /// Returns why the engine is gone if that loss is lasting, and else null.
  [[nodiscard]] const Sentence* lasting_loss() const {
    return is_loss_lasting_ ? &engine_reason_ : nullptr;
  }
  /// Cancels one job of any kind. Returns its owner, or nothing if there is none.
  [[nodiscard]] std::optional<JobOwner> stop_any(Effects& out);
  /// Returns the owners of jobs that will never run, if the engine did not come back or the loss
  /// `is_lasting`.
  [[nodiscard]] std::vector<JobOwner> engine_lost(const Sentence& reason, Effects& out,
                                                  bool is_lasting = false);

  /// Starts waiting jobs while the engine has free slots. Returns their owners.
  std::vector<JobOwner> start_waiting(Instant now, Effects& out);

  [[nodiscard]] const queueing::JobQueue& queue() const { return queue_; }
  [[nodiscard]] queueing::TokenSpeeds speeds(Instant now) const {
    return speeds_.after(now - wrote_at_);
  }
  /// The engine has another model.
  void forget_model() {
    speeds_ = {};
    shared_chats_.clear();
  }
  /// Returns the keys of the latest chats that the engine has read, and that members may see.
  [[nodiscard]] const std::vector<std::uint32_t>& shared_chats() const { return shared_chats_; }
  /// Records the speeds of a finished job, from the engine's figures where it has them.
  void record_speeds(const Ended& job);
  /// Returns whether it has no jobs but spare ones and those of batches.
  [[nodiscard]] bool idle() const { return jobs_.size() == spare_.size() + background_.size(); }
  [[nodiscard]] bool has_background() const { return background_count_ > 0; }
  [[nodiscard]] std::size_t background_waiting() const { return background_.size(); }
  [[nodiscard]] std::size_t background_running() const {
    return background_count_ - background_.size();
  }

 private:
  enum class EngineState { Starting, Ready, Aside, Lost, Gone };  // Gone: no quick restart follows

  struct Job {
    JobOwner owner;
    queueing::JobClass job_class;
    std::shared_ptr<const prompt::Generation> generation;  // null once it runs
    Instant queued_at;
    Instant started_at;
    std::optional<Instant> first_token_at;
    Instant last_token_at;
    std::uint32_t tokens = 0;
    bool wanted = true;
    moa::LoopWatch watch = {};
    bool is_background = false;
  };

  void note_chat(const prompt::Generation& generation);
  [[nodiscard]] static Ended account(Instant now, const Job& job);
  JobId remember(Instant now, JobOwner owner, prompt::Generation&& generation,
                 const JobQueued& queued, Effects& out);
  void start(Instant now, JobId id, std::vector<JobOwner>& owners, Effects& out);
  [[nodiscard]] Failure too_large(std::size_t bytes, std::size_t generations) const;

  queueing::JobQueue queue_;
  queueing::TokenSpeeds speeds_;
  Instant wrote_at_;  // when it last measured the speed of writing
  EngineState engine_ = EngineState::Starting;
  bool has_read_ahead_ = false;  // in the last job that was completed
  bool is_loss_lasting_ = false;
  Sentence engine_reason_;
  std::map<JobId, Job> jobs_;
  std::set<JobId> spare_;             // among jobs_; each holds a slot
  std::deque<JobId> background_;      // among jobs_; each waits to become spare
  std::size_t background_count_ = 0;  // those, and the ones that have started
  IdSequence<JobId> ids_;
  std::vector<std::uint32_t> shared_chats_;  // the oldest first
};

}  // namespace murmur::node
