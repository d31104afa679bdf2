#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/run/strategy.h"
#include "base/failure.h"
#include "base/time.h"
#include "lab/sim/distribution.h"
#include "node/batch/terms.h"

namespace murmur::sim {

/// A batch that a user hands to a node.
struct BatchPlan {
  Instant at;
  std::size_t host = 0;
  std::uint32_t lines = 1;
  batch::Models models = batch::Models::Any;
  /// The shares of lines with Reach::OwnModel and with Reach::AllMembers.
  double own_share = 0;
  double all_share = 0;
  moa::Plan plan = {};  ///< of the latter
  Instant cancelled_at = Instant::never();
  Instant expires_at = Instant::never();
};

/// A time during which a host's store takes no writes.
struct FullDisk {
  std::size_t host = 0;
  Instant from;
  Instant until;
};

/// How a model answers the lines of batches. Each has a right label, which is the usual one for
/// four lines in five.
enum class Habit {
  Right,
  Usual,   ///< always the usual label
  Random,  ///< an answer that no other model gives
};

/// The batches of a world, and the stores that keep them.
struct BatchLoad {
  std::vector<BatchPlan> batches;
  std::vector<FullDisk> full_disks = {};
  Distribution store_s = Distribution::constant(0.002);  ///< seconds of one read or write
  std::vector<Habit> habits{Habit::Right};               ///< of the models in turn; not empty

  /// Requires a name from model_name().
  [[nodiscard]] Habit habit_of(const std::string& model) const;
};

/// The result of a line.
struct LineResult {
  std::uint32_t life = 0;  ///< of the origin's process, which numbers the attempts
  batch::AttemptId attempt = {};
  std::string model = {};  ///< that wrote it, by its own word
  std::optional<FailureKind> error = {};
};

/// Something that happened to a batch, for observers.
struct BatchNews {
  /// A result has reached the disk.
  struct Stored {
    batch::LineNumber line = 0;
    LineResult result;
  };

  Instant at;
  std::size_t batch = 0;  ///< its index in BatchLoad::batches
  /// The members that its pump was told of, or a write that has reached the disk.
  std::variant<batch::MembersListed, Stored, batch::StoreMemory, batch::EndBatch> what;
};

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
