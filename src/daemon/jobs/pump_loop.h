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
#include <vector>

#include "batches/jobs/batch_work.h"
#include "batches/jobs/store.h"
#include "daemon/jobs/write_group.h"
#include "node/batch/pump.h"
#include "server/jobs/answer.h"
#include "server/jobs/line_needs.h"

namespace murmur::daemon {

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

}  // namespace murmur::daemon
