#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <string>

#include "base/sentence.h"
#include "batches/jobs/store.h"
#include "daemon/jobs/stage.h"

namespace murmur::daemon {

/// Steps the stages of batches through the store, a few at a time. A stage whose step has failed
/// rests until resume().
class StageRunner {
 public:
  /// `on_end` gets the id of a batch whose stage is complete. The store must outlive the runner,
  /// and call nothing back afterwards.
  StageRunner(jobs::Store& store, std::function<void(const std::string&)> on_end);

  void add(const std::string& id, std::shared_ptr<Stage> stage);
  /// Abandons the batch's stage, if it has one.
  void remove(const std::string& id);
  void resume();
  /// Starts no further step.
  void stop() { is_stopped_ = true; }

  /// Returns why the batch's stage rests; empty if it does not.
  [[nodiscard]] Sentence trouble(const std::string& id) const;

 private:
  static constexpr std::size_t kActiveMax = 4;

  struct Entry {
    std::string id;
    std::shared_ptr<Stage> stage;
    bool is_stepping = false;
    bool is_resting = false;
    Sentence trouble = {};  ///< of the last step
  };

  void step_all();
  void on_step(const Stage* stage, const Result<bool, jobs::Fault>& is_complete);

  jobs::Store& store_;
  std::function<void(const std::string&)> on_end_;
  std::list<Entry> entries_;  // in the order of arrival; the first kActiveMax take steps
  bool is_stopped_ = false;
};

}  // namespace murmur::daemon
