#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cli/options/flag_value.h"
#include "lab/sim/arrivals.h"
#include "lab/sim/distribution.h"
#include "lab/sim/engine_model.h"
#include "lab/sim/network.h"

// Values of `murmur sim`'s flags, and the files that they name.
namespace murmur::study {

/// Parses `const:S`, `exp:S`, `normal:S:CV`, `lognormal:S:CV`, or `file:F`, which draws one of the
/// numbers in F.
[[nodiscard]] Result<sim::Distribution> read_distribution(const std::string& text);

/// Which text of a dataset's questions is measured.
enum class DatasetText { Prompt, Answer };

/// Parses a distribution like read_distribution(), or `dataset:F`: the lengths of the prompts or
/// answers in a file of JSON lines (lab/eval/dataset.h), each equally likely. Only a model can
/// count tokens, so four bytes, or the rest of them, count as one. The error names the file and the
/// line.
[[nodiscard]] Result<sim::Distribution> read_lengths(const std::string& text, DatasetText of);

/// Parses a distribution like read_distribution(); `times:F`, the seconds of successive
/// generations; or `tokens:F`, a profile (read_profile) of an engine with answers of
/// `answer_tokens`.
[[nodiscard]] Result<sim::EngineModel> read_engine(const std::string& text,
                                                   const sim::Distribution& answer_tokens);
/// Reads the output of `murmur bench calibrate`: `prefill_tokens_per_s` and `decode_tokens_per_s`,
/// each a list with a value for one simultaneous job, for two, and so on.
[[nodiscard]] Result<sim::TokenProfile> read_profile(const std::string& path);
/// Parses a profile's name, or a latency in the forms of read_distribution().
[[nodiscard]] Result<sim::NetworkModel> read_network(const std::string& text);

/// Reads a file with a line for each arrival: its time in seconds, and its node, from 1. Returns
/// the times by node, ascending. The error names the line, also for an incomplete last one.
using ArrivalTimes = std::vector<std::vector<Instant>>;
[[nodiscard]] Result<ArrivalTimes> read_arrivals(const std::string& path, std::size_t nodes);
/// Reads a file with a line for each pair of connected nodes, from 1.
[[nodiscard]] Result<std::vector<std::vector<std::size_t>>> read_topology(const std::string& path,
                                                                          std::size_t nodes);

[[nodiscard]] cli::FlagValue lengths_into(sim::Distribution& into, DatasetText of,
                                          std::string default_text);
[[nodiscard]] cli::FlagValue patience_into(std::optional<sim::Distribution>& into);
[[nodiscard]] cli::FlagValue network_into(sim::NetworkModel& into, std::string default_text);
/// Appends to `into`, which keeps its default if no value is given.
[[nodiscard]] cli::FlagValue reals_into(std::vector<double>& into, double smallest, double largest,
                                        std::string default_text);

}  // namespace murmur::study
