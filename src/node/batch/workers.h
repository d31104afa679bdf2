#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/backoff.h"
#include "base/ids.h"
#include "base/time.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// The members' places for lines, which all batches share. A member has a place for each slot, and
/// some in which lines wait ahead, so that a slot does not idle while the next line travels.
class Workers {
 public:
  /// Returns how many lines a member with so many slots gets at once.
  [[nodiscard]] static std::size_t places_for(std::size_t slots);

  /// Adds a member, or updates it. All other functions require that their member was added.
  void list(const std::string& member, std::uint32_t slots);
  /// Forgets all members. Requires that no attempt is open.
  void clear() { workers_.clear(); }

  /// Returns whether the member takes a line now. With `ahead`, one that would wait there.
  [[nodiscard]] bool takes(Instant now, const std::string& member, bool ahead) const;
  /// Returns whether the member's lines have lately given way to other work.
  [[nodiscard]] bool is_busy(Instant now, const std::string& member) const;
  /// Returns when the next member may be asked again.
  [[nodiscard]] Instant next_deadline(Instant now) const;

  [[nodiscard]] AttemptId start(Instant now, const std::string& member, BatchId batch);
  /// Frees the place of an open attempt.
  void end(Instant now, AttemptId attempt);
  void note_gave_way(Instant now, const std::string& member) { at(member).rest.fail(now); }
  void note_answer(const std::string& member) { at(member).rest.succeed(); }

  /// Returns nothing if the attempt is not open.
  [[nodiscard]] std::optional<BatchId> batch_of(AttemptId attempt) const;
  /// Returns for how long an open attempt has had a slot; nothing while it waits ahead.
  [[nodiscard]] std::optional<Duration> time_in_slot(Instant now, AttemptId attempt) const;

 private:
  struct Worker {
    std::size_t slots = 1;
    std::vector<AttemptId> open;  // in the order in which they start there
    Backoff rest{std::chrono::milliseconds(250), std::chrono::seconds(2)};
  };
  struct Place {
    std::string member;
    BatchId batch;
    std::optional<Instant> began_at;
  };

  Worker& at(const std::string& member) { return workers_.at(member); }
  void fill_slots(Instant now, const Worker& worker);

  std::map<std::string, Worker> workers_;
  std::map<AttemptId, Place> places_;
  IdSequence<AttemptId> ids_;
};

}  // namespace murmur::batch
