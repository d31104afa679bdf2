#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "answers/run/machine.h"
#include "base/time.h"

namespace murmur::moa {

/// Asks each member whose model is not known for one token. A peer that was named by hand shows its
/// model only by an answer.
class ModelProbes {
 public:
  /// Call it in every step, from the first on. Returns true while answers are worth waiting for.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders);

 private:
  std::vector<TaskPtr> probes_;
  std::optional<Instant> ends_at_;
};

/// Has the best model answer Plan::samples times, on all members that have it. If those members go
/// away or bring nothing, the next best model takes over. With a deadline, sampling ends after half
/// of the time, or with the first usable sample if that is later.
class Samples {
 public:
  /// Call it in every step. Starts samples, so that at most `held_max` are open or not yet taken.
  /// Returns false if it has ended the run or handed it over, because no member gives a sample.
  [[nodiscard]] bool step(const RunView& run, Orders& orders, std::size_t held_max);

  /// Returns the usable samples that are not taken, in the order in which they were asked for, up
  /// to the first that is still open. So quick members do not change what a seed gives.
  [[nodiscard]] std::vector<TaskPtr> ready() const;
  /// Forgets the first `count` of these.
  void take(std::size_t count);
  /// Returns whether no further sample will become ready.
  [[nodiscard]] bool is_done() const { return is_done_; }
  [[nodiscard]] bool was_cut_short() const { return was_cut_short_; }

  /// Returns the key of the model.
  [[nodiscard]] const std::string& model() const { return model_; }
  /// Returns the smallest context of its members, in tokens; 0: not known.
  [[nodiscard]] std::uint32_t context_tokens() const { return context_tokens_; }
  /// Hands the run over to the model, which joins `texts`. They stand for `count` samples.
  void join(const RunView& run, Orders& orders, std::vector<TaskPtr> texts, std::size_t count);

 private:
  [[nodiscard]] bool choose_model(const RunView& run);
  [[nodiscard]] bool drop_failed(const RunView& run);
  void start_more(const RunView& run, Orders& orders, std::size_t held_max);
  void cancel_open(const RunView& run, Orders& orders);

  ModelProbes probes_;
  std::string model_;
  std::uint32_t context_tokens_ = 0;
  std::vector<std::string> given_up_;  // models
  std::deque<TaskPtr> held_;
  std::vector<TaskPtr> failed_;  // the first few, for the error
  std::uint32_t asked_ = 0;      // without those that another model has to make up for
  std::uint32_t numbered_ = 0;   // all that were started
  bool has_any_ = false;         // a usable one
  Instant ends_at_ = Instant::never();
  bool is_done_ = false;
  bool was_cut_short_ = false;
};

}  // namespace murmur::moa
