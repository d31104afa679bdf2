#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"

namespace murmur::queueing {

/// The purpose of a generation. Service times differ by class: refine and aggregate read k+1
/// proposals.
enum class JobClass {
  Propose,    ///< a first-layer proposal, own or for a peer
  Refine,     ///< a proposal of a later layer
  Aggregate,  ///< the final answer of one of this node's runs
  Local,      ///< an answer of the local model alone
  Read,       ///< the beginning of an aggregation's prompt, read while proposals are missing
};
inline constexpr std::array kJobClasses{JobClass::Propose, JobClass::Refine, JobClass::Aggregate,
                                        JobClass::Local, JobClass::Read};

[[nodiscard]] constexpr std::string_view to_string(JobClass job_class) {
  constexpr std::array<std::string_view, kJobClasses.size()> kNames{"propose", "refine",
                                                                    "aggregate", "local", "read"};
  return kNames[static_cast<std::size_t>(job_class)];
}

/// Where a job waits.
enum class Line {
  Common,  ///< for other nodes; with the paper's plan, for everybody
  Owner,   ///< the node owner's line: served first, but the common line still gets its turns
};

/// The service times of each job class on this node, as an exponentially weighted average of the
/// measurements.
class ServiceTimes {
 public:
  void record(JobClass job_class, Duration service_time);
  /// Returns the average of the class, else the average over all classes, else nothing if there was
  /// no measurement yet.
  [[nodiscard]] std::optional<Duration> estimate(JobClass job_class) const;
  /// Returns the average over all jobs, whatever their class.
  [[nodiscard]] std::optional<Duration> mean() const { return overall_; }

 private:
  std::array<std::optional<Duration>, kJobClasses.size()> by_class_;
  std::optional<Duration> overall_;
};

/// Load that runs of this shape put on every node (dimensionless); queues stay bounded below 1.
/// Requires arrival_rate_per_s >= 0 and service_time_mean >= 0. Source: DMoA Theorem 1,
/// alpha((k+1)M+1)lambda.
[[nodiscard]] double offered_load(std::uint32_t layers, std::uint32_t fan_out,
                                  double arrival_rate_per_s, Duration service_time_mean);

/// Measures how fast a node's engine reads and writes, in tokens per second; 0 while nothing was
/// measured. The node reports these speeds to others. They are slow averages over its jobs, with
/// one exception: if writing becomes more than twice as slow or fast, that shows after two seconds,
/// while the job still runs.
class TokenSpeeds {
 public:
  /// Records that a job has written its first token.
  void begin();
  /// Records that a running job wrote its next `tokens` in `time`.
  void wrote(std::uint32_t tokens, Duration time);

  /// Records a finished job: what it read before its first token, and what it wrote after it.
  /// Ignores either part if it is too short, because its time is then mostly overhead. What wrote()
  /// has concluded from such a job is taken back.
  void record(std::uint32_t prompt_tokens, Duration prefill_time, std::uint32_t completion_tokens,
              Duration decode_time);

  /// Returns the speeds after so long without a measurement. A node that was slow for a while gets
  /// less work, and so no new measurement. So its best speed of writing counts again.
  [[nodiscard]] TokenSpeeds after(Duration idle) const;

  [[nodiscard]] double prefill() const { return prefill_; }
  [[nodiscard]] double decode() const { return decode_; }

 private:
  double prefill_ = 0;
  double decode_ = 0;
  double best_decode_ = 0;    // at the end of a job
  double decode_before_ = 0;  // the job that began last
  double tokens_read_ = 0;
  double tokens_written_ = 0;
  std::uint32_t tokens_lately_ = 0;
  Duration time_lately_{0};
};

/// Measures how much arrives per second. Each arrival counts by its amount, with a weight that
/// falls with its age: exp(-age / memory) / memory. For a steady stream, the result is its rate
/// after a few times the memory.
class ArrivalRate {
 public:
  static constexpr Duration kMemory = std::chrono::seconds(60);

  /// A longer memory gives a steadier rate; a shorter one follows changes sooner.
  explicit ArrivalRate(Duration memory = kMemory) : memory_(memory) {}

  void record(Instant now, double amount = 1);
  [[nodiscard]] double per_second(Instant now) const;

 private:
  Duration memory_;
  double weight_ = 0;  // at `updated_at_`
  Instant updated_at_;
};

}  // namespace murmur::queueing
