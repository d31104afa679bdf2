#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/failure.h"
#include "base/time.h"
#include "node/events.h"
#include "node/node_core.h"

namespace murmur::daemon {

/// Counts durations in buckets.
class DurationCounts {
 public:
  void record(Duration time);

 private:
  friend class PrometheusText;
  std::vector<std::uint64_t> buckets_;  // not cumulative; the last one has no upper bound
  std::uint64_t count_ = 0;
  double sum_s_ = 0;
};

/// Writes Prometheus' text format, version 0.0.4, one family after the other (see "Exposition
/// formats" in its documentation): HELP and TYPE once, then the samples, with escaped texts.
class PrometheusText {
 public:
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  /// Begins a family. `type` is counter, gauge or histogram.
  void family(std::string_view name, std::string_view type, std::string_view help);
  /// Adds a sample to the current family, which must be a counter or a gauge.
  void sample(Labels labels, double value);
  /// Adds a histogram's samples, in seconds, to the current family.
  void histogram(Labels labels, const DurationCounts& counts);

  [[nodiscard]] std::string take() { return std::move(out_); }

 private:
  void line(std::string_view suffix, Labels labels, std::string_view bound, double value);

  std::string out_;
  std::string name_;
};

/// The kind of a request.
enum class RequestKind { Run, Plain, Proposal };

/// Counts what a node does since its start, for GET /metrics. It has no effect on the node.
class NodeMetrics {
 public:
  void note(const node::JobStarted& started, Instant now);
  void note(const node::JobFinished& finished, Instant now);
  void note(const node::RunEnded& ended);

  /// Counts requests and tokens in the node's metrics from now on. Those must outlive it.
  void count_in(NodeMetrics& of_node) { sums_ = &of_node; }
  /// A request has ended, with an answer or with a failure.
  void request_answered(RequestKind kind) { ++sums_->answered_[index(kind)]; }
  void request_failed(RequestKind kind, FailureKind why) {
    ++sums_->failed_[index(kind)][static_cast<std::size_t>(why)];
  }
  void generated(std::uint32_t tokens) { sums_->completion_tokens_ += tokens; }
  void prompt_read(std::uint32_t tokens) { sums_->prompt_tokens_ += tokens; }
  void engine_ready() { ++engine_starts_; }

  /// The current state, in addition to the counters.
  struct Present {
    const node::NodeCore& core;
    Instant now;
    std::string node;
    std::string model;
    std::string version;
    bool engine_ready = false;
    std::size_t peers_up = 0;
    std::size_t peers_down = 0;
    std::uint64_t gossip_bytes_sent = 0;
    std::uint64_t gossip_bytes_received = 0;
  };
  /// Returns the metrics in Prometheus' text format.
  [[nodiscard]] std::string text(const Present& present) const;

 private:
  static constexpr std::size_t kKinds = 3;
  static constexpr std::size_t index(RequestKind kind) { return static_cast<std::size_t>(kind); }

  void write_node(PrometheusText& out, const Present& present) const;
  void write_queue(PrometheusText& out, const Present& present) const;
  void write_jobs(PrometheusText& out) const;
  void write_runs(PrometheusText& out) const;
  void write_proposals(PrometheusText& out) const;
  void write_requests(PrometheusText& out) const;
  void write_engine(PrometheusText& out, const Present& present) const;

  template <class T>
  using ByClass = std::array<T, queueing::kJobClasses.size()>;
  template <class T>
  using ByFailure = std::array<T, kFailureKinds.size()>;

  NodeMetrics* sums_ = this;
  std::map<JobId, Instant> running_;  // when each job started; at most as many as slots
  ByClass<DurationCounts> queue_waits_;
  ByClass<DurationCounts> service_times_;
  ByClass<std::uint64_t> jobs_broken_off_{};
  std::array<std::uint64_t, moa::kAnswerPaths.size()> runs_by_path_{};
  ByFailure<std::uint64_t> runs_failed_{};
  DurationCounts run_latencies_;
  std::array<std::uint64_t, moa::kProposalOutcomes.size()> asked_{};
  std::uint64_t bytes_sent_ = 0;
  std::uint64_t bytes_received_ = 0;
  std::array<std::uint64_t, kKinds> answered_{};
  std::array<ByFailure<std::uint64_t>, kKinds> failed_{};
  std::uint64_t completion_tokens_ = 0;
  std::uint64_t prompt_tokens_ = 0;
  std::uint64_t engine_starts_ = 0;
};

}  // namespace murmur::daemon
