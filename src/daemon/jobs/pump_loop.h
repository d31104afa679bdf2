#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/batches/objects.h"
#include "base/say.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/store.h"
#include "node/batch/pump.h"
#include "node/batch/terms.h"
#include "server/jobs/answer.h"
#include "server/jobs/job_service.h"

namespace murmur::daemon {

/// Commits small writes together: those that come while one transaction is under way make up the
/// next one. So a slow disk delays results, but does not limit their rate.
class WriteGroup {
 public:
  using Work = std::function<void(jobs::Database&)>;
  /// Gets an empty sentence once the write is durable, and otherwise the reason why it is not.
  using Done = std::function<void(const Sentence& failure)>;

  /// The store must outlive the group, and call nothing back afterwards.
  explicit WriteGroup(jobs::Store& store) : store_(store) {}

  void add(Work work, Done done) {
    works_.push_back(std::move(work));
    dones_.push_back(std::move(done));
    if (!is_writing_) { flush(); }
  }

  /// Hands the waiting writes to the store now.
  void flush() {
    is_writing_ = !works_.empty();
    if (!is_writing_) { return; }
    store_.run(
        jobs::Access::Continue,
        [works = std::exchange(works_, {})](jobs::Database& database) {
          for (const Work& work : works) { work(database); }
        },
        [this, dones = std::exchange(dones_, {})](const Result<void, jobs::Fault>& stored) {
          for (const Done& done : dones) { done(stored ? Sentence() : stored.error().message); }
          flush();
        });
  }

 private:
  jobs::Store& store_;
  std::vector<Work> works_;  // at most the windows of the batches
  std::vector<Done> dones_;
  bool is_writing_ = false;
};

/// Steps the pump in real time, and carries out its orders with the store and the node's ordinary
/// path for requests. It makes no decisions. One thread.
class PumpLoop {
 public:
  using ListMembers = std::function<std::vector<moa::Member>(moa::Topic)>;
  /// Reads the body of a line for an endpoint. Any thread may call it.
  using ReadNeeds = std::function<http::LineNeeds(const std::string&, const std::string&)>;

  /// `on_end` gets the id of a batch that is ready to be finalized. The store must outlive the
  /// loop, and call nothing back afterwards.
  PumpLoop(http::AnswerPlace place, jobs::Store& store, ListMembers list_members,
           std::function<void(const std::string&)> on_end);

  /// Requires a validated batch that is not open. The members are ranked for `topic`.
  void open(const jobs::OpenBatch& stored, moa::Topic topic);
  // These ignore a batch that is not open.
  void cancel(const std::string& id);
  void remove(const std::string& id);
  /// Abandons the running lines for good, and hands the finished ones to the store.
  void stop();

  [[nodiscard]] std::optional<batch::Progress> progress(const std::string& id) const;
  /// Returns a reader for the node as it is now.
  [[nodiscard]] ReadNeeds needs_reader() const;

  /// Lines whose results were stored since the start.
  struct Counts {
    std::uint64_t completed = 0;
    std::uint64_t failed = 0;
  };
  [[nodiscard]] Counts counts() const { return counts_; }

 private:
  struct HeldLine {
    jobs::LineRecord record;  ///< its result is set by the first StoreResult
    http::LineNeeds needs;
  };
  struct RunningBatch {
    std::string id;
    std::string endpoint;
    std::vector<std::string> labels;
    moa::Topic topic;
    ClientId client;
    std::string owner;
    std::map<batch::LineNumber, HeldLine> lines = {};
  };
  struct OpenAttempt {
    std::unique_ptr<http::PendingAnswer> pending;
    std::optional<http::Answered> answered = {};  ///< until the pump has heard of it
  };

  [[nodiscard]] Instant now() const;
  [[nodiscard]] std::optional<batch::BatchId> find(const std::string& id) const;
  void tell(batch::Fact fact);
  void step(const batch::Fact& fact);
  void arm_timer();

  void perform(const batch::ListMembers& order);
  void perform(const batch::ReadLines& order);
  void perform(const batch::ForgetLine& order);
  void perform(const batch::StartLine& order);
  void perform(const batch::StopLine& order);
  void perform(const batch::StoreResult& order);
  void perform(const batch::StoreMemory& order);
  void perform(const batch::EndBatch& order);
  void on_read(batch::BatchId id, Result<std::vector<HeldLine>, jobs::Fault> read);
  void on_answered(const batch::StartLine& order, http::Answered answered);

  http::AnswerPlace place_;
  jobs::Store& store_;
  ListMembers list_members_;
  std::function<void(const std::string&)> on_end_;
  WriteGroup writes_{store_};

  batch::Pump pump_;
  std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
  boost::asio::steady_timer timer_{place_.executor};
  Instant armed_for_ = Instant::never();
  std::deque<batch::Fact> inbox_;  // facts that came during a step
  bool is_stepping_ = false;
  bool is_stopped_ = false;

  IdSequence<batch::BatchId> batch_ids_;
  std::map<batch::BatchId, RunningBatch> batches_;
  std::map<batch::AttemptId, OpenAttempt> attempts_;
  Counts counts_;
};

// The progress of a batch as the API shows it, and as the store keeps it once no more lines run.

/// Leaves the members' display names empty.
[[nodiscard]] openai::BatchProgress shown_progress(const batch::Progress& progress);

[[nodiscard]] std::string last_progress_json(const batch::Progress& progress);
/// Returns the speed and the members, without their lines. Skips what it cannot read.
[[nodiscard]] openai::BatchProgress parse_last_progress(std::string_view json);

}  // namespace murmur::daemon
