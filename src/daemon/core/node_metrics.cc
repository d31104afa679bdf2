#include "daemon/core/node_metrics.h"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <charconv>
#include <cmath>

namespace murmur::daemon {
namespace {

/// Covers the range from a fast model's first token to a slow board's whole answer.
constexpr std::array kBoundsS{0.005, 0.02, 0.1,  0.25, 0.5,   1.0,   2.0,
                              5.0,   10.0, 30.0, 60.0, 120.0, 300.0, 600.0};

std::string written(double value) {
  if (std::isnan(value)) { return "NaN"; }
  if (std::isinf(value)) { return value > 0 ? "+Inf" : "-Inf"; }
  std::array<char, 32> digits{};
  const auto [end, ec] = std::to_chars(digits.begin(), digits.end(), value);
  return {digits.begin(), end};
}

std::string escaped(std::string_view text, bool in_quotes) {
  std::string out(text);
  boost::replace_all(out, "\\", "\\\\");
  boost::replace_all(out, "\n", "\\n");
  if (in_quotes) { boost::replace_all(out, "\"", "\\\""); }
  return out;
}

}  // namespace

void DurationCounts::record(Duration time) {
  const double seconds = to_seconds(time);
  buckets_.resize(kBoundsS.size() + 1);
  const auto* const bound = std::lower_bound(kBoundsS.begin(), kBoundsS.end(), seconds);
  ++buckets_[static_cast<std::size_t>(bound - kBoundsS.begin())];
  ++count_;
  sum_s_ += seconds;
}

void PrometheusText::family(std::string_view name, std::string_view type, std::string_view help) {
  name_ = name;
  out_.append("# HELP ").append(name).append(" ").append(escaped(help, false)).append("\n");
  out_.append("# TYPE ").append(name).append(" ").append(type).append("\n");
}

void PrometheusText::sample(Labels labels, double value) { line("", labels, "", value); }

void PrometheusText::histogram(Labels labels, const DurationCounts& counts) {
  std::uint64_t below = 0;
  for (std::size_t i = 0; i < kBoundsS.size(); ++i) {
    if (i < counts.buckets_.size()) { below += counts.buckets_[i]; }
    line("_bucket", labels, written(kBoundsS[i]), static_cast<double>(below));
  }
  line("_bucket", labels, "+Inf", static_cast<double>(counts.count_));
  line("_sum", labels, "", counts.sum_s_);
  line("_count", labels, "", static_cast<double>(counts.count_));
}

void PrometheusText::line(std::string_view suffix, Labels labels, std::string_view bound,
                          double value) {
  out_.append(name_).append(suffix);
  char before = '{';
  const auto add = [&](std::string_view name, std::string_view text) {
    out_ += std::exchange(before, ',');
    out_.append(name).append("=\"").append(escaped(text, true)).append("\"");
  };
  for (const auto& [name, text] : labels) { add(name, text); }
  if (!bound.empty()) { add("le", bound); }
  if (before == ',') { out_ += '}'; }
  out_.append(" ").append(written(value)).append("\n");
}

namespace {

using queueing::JobClass;
using queueing::kJobClasses;

constexpr std::array<std::string_view, 3> kKindNames{"run", "local", "proposal"};

double number(std::uint64_t count) { return static_cast<double>(count); }

}  // namespace

void NodeMetrics::note(const node::JobStarted& started, Instant now) {
  running_.emplace(started.job, now);
  queue_waits_[static_cast<std::size_t>(started.job_class)].record(started.queue_wait);
}

void NodeMetrics::note(const node::JobFinished& finished, Instant now) {
  const auto job_class = static_cast<std::size_t>(finished.job_class);
  const auto started = running_.find(finished.job);
  if (finished.completed && started != running_.end()) {
    service_times_[job_class].record(now - started->second);
  } else {
    ++jobs_broken_off_[job_class];
  }
  if (started != running_.end()) { running_.erase(started); }
}

void NodeMetrics::note(const node::RunEnded& ended) {
  if (ended.answered) {
    ++runs_by_path_[static_cast<std::size_t>(ended.path)];
    run_latencies_.record(ended.latency);
  } else {
    ++runs_failed_[static_cast<std::size_t>(ended.failure)];
  }
  for (std::size_t i = 0; i < asked_.size(); ++i) { asked_[i] += ended.asked[i]; }
  bytes_sent_ += ended.bytes_sent;
  bytes_received_ += ended.bytes_received;
}

std::string NodeMetrics::text(const Present& present) const {
  PrometheusText out;
  write_node(out, present);
  write_queue(out, present);
  write_jobs(out);
  write_runs(out);
  write_proposals(out);
  write_requests(out);
  write_engine(out, present);
  return out.take();
}

void NodeMetrics::write_node(PrometheusText& out, const Present& present) const {
  out.family("murmur_node_info", "gauge", "Always 1; the labels describe this node.");
  out.sample({{"node", present.node}, {"model", present.model}, {"version", present.version}}, 1);
  out.family("murmur_peers", "gauge", "Peers that this node can ask, by state.");
  out.sample({{"state", "up"}}, number(present.peers_up));
  out.sample({{"state", "down"}}, number(present.peers_down));
  out.family("murmur_gossip_bytes_total", "counter", "Bytes of the membership protocol.");
  out.sample({{"direction", "sent"}}, number(present.gossip_bytes_sent));
  out.sample({{"direction", "received"}}, number(present.gossip_bytes_received));
}

void NodeMetrics::write_queue(PrometheusText& out, const Present& present) const {
  const queueing::JobQueue& queue = present.core.queue();
  out.family("murmur_queue_waiting_jobs", "gauge", "Jobs that wait for a slot, by class.");
  for (const JobClass job_class : kJobClasses) {
    out.sample({{"class", to_string(job_class)}}, number(queue.waiting(job_class)));
  }
  out.family("murmur_queue_running_jobs", "gauge", "Jobs in a slot of the engine.");
  out.sample({}, number(queue.running()));
  out.family("murmur_slots", "gauge",
             "Maximum number of jobs that the engine runs at the same time.");
  out.sample({}, number(queue.slots()));
  out.family("murmur_queue_wait_estimate_seconds", "gauge",
             "Estimated wait of a job that arrives now.");
  out.sample({}, to_seconds(queue.wait_estimate()));
  out.family("murmur_arrival_rate_per_second", "gauge", "Recent job arrivals per second.");
  out.sample({}, queue.arrival_rate_per_s(present.now));
  out.family("murmur_offered_load", "gauge",
             "Rho: seconds of work that recently arrived per second and slot. The queue stays "
             "bounded below 1.");
  out.sample({}, queue.measured_load(present.now));
  out.family("murmur_runs_active", "gauge", "Prompts that several models are answering now.");
  out.sample({}, number(present.core.runs_active()));
}

void NodeMetrics::write_jobs(PrometheusText& out) const {
  out.family("murmur_job_queue_wait_seconds", "histogram",
             "Time from a job's arrival in the queue to its start, by class.");
  for (const JobClass job_class : kJobClasses) {
    out.histogram({{"class", to_string(job_class)}},
                  queue_waits_[static_cast<std::size_t>(job_class)]);
  }
  out.family("murmur_job_service_seconds", "histogram",
             "Time from start to end of completed jobs, by class.");
  for (const JobClass job_class : kJobClasses) {
    out.histogram({{"class", to_string(job_class)}},
                  service_times_[static_cast<std::size_t>(job_class)]);
  }
  out.family("murmur_jobs_broken_off_total", "counter",
             "Jobs that were cancelled or failed, by class.");
  for (const JobClass job_class : kJobClasses) {
    out.sample({{"class", to_string(job_class)}},
               number(jobs_broken_off_[static_cast<std::size_t>(job_class)]));
  }
}

void NodeMetrics::write_runs(PrometheusText& out) const {
  out.family(
      "murmur_runs_total", "counter",
      "Ended runs: answered runs by the path of the answer, failed runs by the kind of failure.");
  for (const moa::AnswerPath path : moa::kAnswerPaths) {
    out.sample({{"outcome", "answered"}, {"path", to_string(path)}},
               number(runs_by_path_[static_cast<std::size_t>(path)]));
  }
  for (const FailureKind kind : kFailureKinds) {
    out.sample({{"outcome", to_string(kind)}, {"path", "none"}},
               number(runs_failed_[static_cast<std::size_t>(kind)]));
  }
  out.family("murmur_run_seconds", "histogram", "Time from prompt to answer, for answered runs.");
  out.histogram({}, run_latencies_);
}

void NodeMetrics::write_proposals(PrometheusText& out) const {
  out.family("murmur_proposals_asked_total", "counter",
             "Proposals requested from peers by runs that have ended, by outcome; abandoned: "
             "cancelled with their run.");
  for (const moa::ProposalOutcome outcome : moa::kProposalOutcomes) {
    const bool is_pending = outcome == moa::ProposalOutcome::Pending;
    out.sample({{"outcome", is_pending ? "abandoned" : to_string(outcome)}},
               number(asked_[static_cast<std::size_t>(outcome)]));
  }
  out.family("murmur_proposal_bytes_total", "counter",
             "Network bytes for proposals requested from peers, by runs that have ended.");
  out.sample({{"direction", "sent"}}, number(bytes_sent_));
  out.sample({{"direction", "received"}}, number(bytes_received_));
}

void NodeMetrics::write_requests(PrometheusText& out) const {
  out.family("murmur_requests_total", "counter",
             "Ended requests by kind and result. Users ask several models (run) or the local one "
             "(local); peers ask for proposals (proposal: served or refused).");
  for (std::size_t kind = 0; kind < kKinds; ++kind) {
    out.sample({{"kind", kKindNames[kind]}, {"result", "answered"}}, number(answered_[kind]));
    for (const FailureKind why : kFailureKinds) {
      out.sample({{"kind", kKindNames[kind]}, {"result", to_string(why)}},
                 number(failed_[kind][static_cast<std::size_t>(why)]));
    }
  }
}

void NodeMetrics::write_engine(PrometheusText& out, const Present& present) const {
  out.family("murmur_engine_ready", "gauge", "1 while the engine accepts jobs.");
  out.sample({}, present.engine_ready ? 1 : 0);
  out.family("murmur_engine_restarts_total", "counter", "Number of engine restarts.");
  out.sample({}, engine_starts_ > 0 ? number(engine_starts_ - 1) : 0);
  out.family("murmur_tokens_total", "counter",
             "Tokens that the engine read (prompts of completed jobs) and wrote (all jobs).");
  out.sample({{"kind", "prompt"}}, number(prompt_tokens_));
  out.sample({{"kind", "completion"}}, number(completion_tokens_));
}

}  // namespace murmur::daemon
