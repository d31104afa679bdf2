#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "moa/reading/inquiry.h"
#include "moa/reading/memory.h"
#include "moa/run/machine.h"

namespace murmur::moa {

/// The things that a model may do for others.
enum class Craft { Judge, Extract };

/// Finds the members that can do a job. A model that the node does not know yet gets a few short
/// texts with planted answers; the node remembers how it did.
class Readers {
 public:
  /// With `probes_leader` the leader is probed too. It may read in any case.
  Readers(Craft craft, bool probes_leader) : craft_(craft), probes_leader_(probes_leader) {}

  /// Call it in every step, from the first on. Returns true while probes are open.
  [[nodiscard]] bool waits(const Inquiry& inquiry, const RunView& run, Orders& orders);
  /// Returns the members that passed, and those with the leader's model. It notes the others in the
  /// report. Never empty.
  [[nodiscard]] std::vector<Member> able(Inquiry& inquiry, const RunView& run) const;

 private:
  void start(const Member& member, Orders& orders);

  Craft craft_;
  bool probes_leader_;
  std::map<std::string, std::vector<TaskPtr>> probes_;  // by Member::model
  std::optional<Instant> ends_at_;
};

}  // namespace murmur::moa
