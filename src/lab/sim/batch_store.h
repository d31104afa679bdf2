#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"
#include "lab/sim/batch_load.h"
#include "node/batch/facts.h"
#include "node/batch/orders.h"

namespace murmur::sim {

/// The part of one batch that is on its origin's disk, and so outlives a crash. Lines have the
/// numbers 2, 4, 6, ..., as in a file with empty lines.
struct StoredBatch {
  struct Result {
    std::string member;
    LineResult result;
  };

  /// `plan` must outlive it.
  StoredBatch(batch::BatchId batch, const BatchPlan& its_plan) : id(batch), plan(&its_plan) {}

  [[nodiscard]] batch::BatchOpened opened(Instant now) const;
  [[nodiscard]] batch::LinesRead read(const batch::ReadLines& order) const;
  /// Returns the answer of a model with this habit to a line.
  [[nodiscard]] std::string answer(batch::LineNumber line, Habit habit,
                                   const std::string& model) const;

  batch::BatchId id;
  const BatchPlan* plan;
  bool is_accepted = false;
  bool is_cancelled = false;
  bool has_ended = false;
  std::string memory;
  std::map<batch::LineNumber, Result> results;
};

}  // namespace murmur::sim
