#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

// The speed of an engine with several simultaneous jobs, from the timings that it reports.
namespace murmur::study {

/// llama.cpp's timings of a job, sent with one of its pieces (`timings_per_token`).
struct EngineTimings {
  std::uint64_t prompt_tokens = 0;  ///< read by the engine, without cached ones
  Duration reading{0};              ///< from the start of reading the prompt to its end
  std::uint64_t written_tokens = 0;
  Duration writing{0};  ///< from the end of the prompt to the last token
};
/// Parses `timings` from a stream event; empty if absent or before the first token.
[[nodiscard]] std::optional<EngineTimings> read_engine_timings(std::string_view event);

struct EngineMark {
  Duration at{0};  ///< when it arrived, by the client's clock
  EngineTimings timings;
};
/// The marks of one job in order of arrival.
using JobMarks = std::vector<EngineMark>;

/// Tokens per second for each job.
struct BatchSpeeds {
  double prefill_tokens_per_s = 0;
  double decode_tokens_per_s = 0;
};

/// Computes the speeds of one or more jobs that were given to an engine at the same time.
///
/// The speed of reading is the sum of all read tokens divided by the time in which any prompt was
/// read: an engine may read one prompt after the other, each at full speed by its own timings,
/// while the others wait. The speeds of writing are the engine's own, for the time in which all
/// jobs wrote.
[[nodiscard]] Result<BatchSpeeds> batch_speeds(const std::vector<JobMarks>& jobs);

/// Returns the median; for an even number of values the mean of the middle two. Requires a value.
[[nodiscard]] double median(std::vector<double> values);

}  // namespace murmur::study
