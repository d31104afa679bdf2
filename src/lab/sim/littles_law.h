#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "lab/sim/hosts.h"
#include "lab/sim/observer.h"

namespace murmur::sim {

/// Little's law L = lambda W in one run. The three are measured independently: L as an average over
/// time, lambda by counting, and W job by job.
struct LittlesLaw {
  /// L / (lambda W); NaN if no job came, or none left.
  double ratio = 0;
  /// How far the window's ends alone can move the ratio from 1. The law is about infinite time, but
  /// jobs at both ends are in the window for only a part of their time. Large if the window is
  /// short, or if queues grow.
  double ends = 0;
};

/// The ratio must be this close to 1, unless the window's ends matter more.
inline constexpr double kLittlesLawWithin = 0.01;

/// Counts the jobs of all nodes that come within [from, until], and measures how long those stayed
/// that left within it: served, withdrawn, or lost with their node.
class SojournMeter final : public Observer {
 public:
  SojournMeter(std::size_t hosts, Instant from, Instant until)
      : from_(from),
        until_(until),
        queued_at_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

  /// Returns the result. `jobs` is L: how many wait or run in all nodes together, averaged over the
  /// window. Call it after the window's end.
  [[nodiscard]] LittlesLaw law(double jobs) const;

 private:
  /// Notes the state at the beginning of the window. Call it before anything else at that time
  /// counts.
  void pass_begin(Instant at);
  void leave(Instant at, Instant queued_at);
  /// Returns the total seconds that the present jobs have been there by then.
  [[nodiscard]] double ages_s(Instant at) const;
  [[nodiscard]] bool counts(Instant at) const { return from_ <= at && at <= until_; }

  Instant from_;
  Instant until_;
  std::vector<IdTable<JobId, Instant>> queued_at_;
  std::uint64_t present_ = 0;
  double queued_at_sum_s_ = 0;  // of the jobs that are present
  std::uint64_t came_ = 0;
  std::uint64_t left_ = 0;
  double stayed_s_ = 0;
  bool has_begun_ = false;
  double ages_at_begin_s_ = 0;
};

}  // namespace murmur::sim
