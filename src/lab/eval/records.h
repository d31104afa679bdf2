#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lab/eval/journal.h"
#include "lab/eval/replay.h"
#include "lab/eval/setting.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// One answer, as a row of a table.
struct Record {
  std::string question;  ///< its id
  std::string skill;
  Setting setting;    ///< without layers: a model alone
  std::string node;   ///< the one that was asked
  std::string model;  ///< of this node
  std::uint32_t repeat = 0;
  std::optional<bool> right;  ///< empty: cannot be judged
  std::string path;
  std::optional<double> latency_s;
  std::uint64_t texts = 0;  ///< written for it by all members
  std::uint64_t tokens = 0;
};

/// Returns the trials that summarise() needs, each node alone first.
[[nodiscard]] std::vector<Record> records_of(const Design& design,
                                             const std::vector<Question>& questions,
                                             const Journal& journal);
/// Returns the models' recorded answers, and then those of the replays.
[[nodiscard]] std::vector<Record> records_of(const Recording& recording,
                                             const std::vector<ReplayedSetting>& replays);

/// Returns comma-separated values (RFC 4180) with names in the first line.
[[nodiscard]] std::string to_csv(const std::vector<Record>& records);

}  // namespace murmur::eval
