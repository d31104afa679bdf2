#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "lab/eval/dataset.h"
#include "lab/eval/setting.h"

namespace murmur::eval {

/// Identifies a trial: its question, origin, setting, and repeat, which determines the seed.
struct TrialKey {
  Setting setting;           ///< canonical
  std::uint32_t node = 0;    ///< index of the origin
  std::uint32_t repeat = 0;  ///< from 0
  std::string question;      ///< its id
  friend auto operator<=>(const TrialKey&, const TrialKey&) = default;
};

/// The result of a trial.
struct Trial {
  TrialKey key;
  std::string answer;
  std::string path;   ///< the path of the answer, as in the trace
  std::string error;  ///< why there is no answer; empty: there is one
  double latency_s = 0;
  double queue_wait_s = 0;              ///< sum over all generations of the run
  std::uint64_t texts = 0;              ///< generated for it on all nodes; 0: not known
  std::uint64_t tokens = 0;             ///< of these texts
  std::uint64_t bytes = 0;              ///< between nodes
  std::uint64_t missing_proposals = 0;  ///< because their nodes were late, refused or failed
};

/// Returns "node-1" for the first node.
[[nodiscard]] std::string node_name(std::uint32_t index);

/// Returns whether the trial gave the expected answer to its question. Requires that there is one.
[[nodiscard]] bool is_right(const Trial& trial, const Question& question);

/// Returns one line of JSON, without its line feed: the trial, what is known about its question,
/// and whether the answer is right.
[[nodiscard]] std::string to_json_line(const Trial& trial, const Question& question);
[[nodiscard]] Result<Trial> parse_trial(std::string_view json_line);

}  // namespace murmur::eval
