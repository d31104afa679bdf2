#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/sentence.h"
#include "daemon/lending/node_lending.h"
#include "node/split/placement.h"

namespace murmur::daemon {

/// A model that is to be placed.
struct WantedModel {
  std::string name;
  split::ModelShape shape;
  std::uint64_t tokens = 0;  ///< of the context, in all slots together

  [[nodiscard]] std::uint64_t whole_bytes() const { return split::whole_bytes(shape, tokens); }
};

/// Says how much memory the model needs and how much this device has, and then the cure.
[[nodiscard]] Sentence too_big(const WantedModel& model, std::uint64_t room_bytes,
                               const Sentence& cure);

/// Says how much is missing, and which members could lend it. `refusals` are the reasons of those
/// that should lend and do not.
[[nodiscard]] Sentence cure_for(const split::Shortfall& shortfall,
                                const std::vector<LivingMember>& members,
                                std::vector<Sentence> refusals = {});

/// Returns a line for the log, with each device's layers and the predicted speed.
[[nodiscard]] std::string plan_line(const std::string& model, const split::Placement& placement);

}  // namespace murmur::daemon
