#pragma once

#include <murmur_server.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "steps.h"

// The rules for the steps of the server's slots. They change nothing but a slot's list of
// checkpoints, so tests give them slots without a model.
namespace murmur {

/// Decides where a slot makes checkpoints (checkpoints.h), and so where a prompt's steps end.
class CheckpointRules {
 public:
  struct Limits {
    std::size_t kept = 0;           ///< checkpoints that a slot may have in any case
    std::uint64_t spare_bytes = 0;  ///< of a slot, for further regular ones
    bool makes_regular = false;
    std::int32_t least_gap = 0;  ///< between those at earlier messages of the user
    std::int32_t step = 0;       ///< the most tokens that the model computes at once
    std::int32_t batch = 0;      ///< the most tokens that the server gives it at once
  };
  /// Returns the position at which other devices want a step to end, or 0.
  using Helpers = std::function<std::int32_t(const PromptStep&)>;

  explicit CheckpointRules(Limits limits) : limits_(limits) {}

  /// Learns a slot's new task, before the server cuts back what the slot holds.
  void begin(hooks::Slot slot);
  // If these two want a checkpoint, they have made room for it.
  [[nodiscard]] hooks::ReadingPlan plan_reading(hooks::Slot slot, const hooks::Batch& batch,
                                                const Helpers& helpers);
  [[nodiscard]] bool wants_one_in_answer(hooks::Slot slot);

  /// Returns the places where the next prompt will probably differ from the slot's last one.
  [[nodiscard]] const std::vector<std::int64_t>& likely_changes(int sequence) {
    return prompts_[sequence].likely_changes;
  }

 private:
  struct Prompt {
    std::int32_t fork = -1;  // shortly before it differs from the one before it
    bool has_begun = false;
    std::vector<std::int64_t> likely_changes;
  };

  [[nodiscard]] std::vector<std::int32_t> places_in(hooks::Slot slot);
  [[nodiscard]] bool is_regular(hooks::Slot slot) const;
  [[nodiscard]] bool is_far_from_last(hooks::Slot slot, std::int32_t position) const;
  [[nodiscard]] std::int32_t own_end(hooks::Slot slot, const std::vector<std::int32_t>& places);
  [[nodiscard]] bool is_due(hooks::Slot slot, std::int32_t end);
  void make_room(hooks::Slot slot);

  Limits limits_;
  std::map<int, Prompt> prompts_;
};

/// Returns an answer's next step, or nothing if its request cannot have guesses. `last` and `left`
/// are as for SlotObserver::guess(). The model can take `undone_max` tokens back.
[[nodiscard]] std::optional<WritingStep> writing_step(hooks::Slot slot, std::int32_t last,
                                                      std::int32_t left, std::int32_t undone_max);

}  // namespace murmur
