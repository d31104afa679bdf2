#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "lab/sim/distribution.h"
#include "node/queueing/service_times.h"

namespace murmur::sim {

/// How fast a device reads and writes, as `murmur bench calibrate` measures it. Entry [b - 1] is
/// the speed of each of b jobs that all read, or all write, at the same time, in tokens per second.
/// More jobs than were measured share the total speed of the largest measured number.
struct TokenProfile {
  std::vector<double> prefill_tokens_per_s;  ///< not empty, each > 0
  std::vector<double> decode_tokens_per_s;   ///< the same
};

/// One job as an engine sees it.
struct Work {
  queueing::JobClass job_class = queueing::JobClass::Propose;
  std::uint32_t prompt_tokens = 0;  ///< that it has to read
  std::uint64_t number = 0;  ///< how many jobs this engine got before
};
/// The result for a job if nothing else runs.
struct Effort {
  Duration reading{0};
  Duration writing{0};  ///< after reading; without `tokens`, the whole job
  std::uint32_t completion_tokens = 1;
};

/// How many times longer a job takes than alone.
struct Slowdown {
  double reading = 1;
  double writing = 1;
};

/// A device's engine: how long jobs take.
struct EngineModel {
  Distribution service = Distribution::constant(1);  ///< seconds of a job that runs alone
  /// Factors for the time of jobs that read k+1 proposals as well. In the paper's theory they are
  /// 1.
  double refine_factor = 1;
  double aggregate_factor = 1;
  /// How much b jobs at a time slow each other down: [0] = 1, [1] for two, ...; the last entry also
  /// counts for more.
  std::vector<double> slowdown{1.0};
  /// If set, jobs take these seconds in turn, whatever their class, as in engine/script.h. Not
  /// empty.
  std::shared_ptr<const std::vector<double>> given_s;
  /// If set, `service` is the length of an answer in tokens, and the time follows from this
  /// profile.
  std::optional<TokenProfile> tokens;
  /// It takes jobs that only read the beginning of an aggregation's prompt, and keeps what the last
  /// one has read. Requires `tokens`.
  bool reads_ahead = false;

  [[nodiscard]] Effort draw(const Work& work, Rng& rng) const;
  /// Returns the slowdown of a job while `jobs` run, including itself. It does not matter whether
  /// the others read or write, because a mix of both was not measured. Requires jobs >= 1.
  [[nodiscard]] Slowdown slowdown_of(std::size_t jobs) const;
  /// Returns the expected seconds of a job with a prompt of `prompt_tokens` while `jobs` run.
  [[nodiscard]] double mean_s(queueing::JobClass job_class, double prompt_tokens,
                              std::size_t jobs = 1) const;

 private:
  [[nodiscard]] double factor(queueing::JobClass job_class) const;
};

}  // namespace murmur::sim
