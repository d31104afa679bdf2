#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "base/sentence.h"
#include "batches/jobs/store.h"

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

}  // namespace murmur::daemon
