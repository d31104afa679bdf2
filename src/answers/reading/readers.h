#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/reading/memory.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// The things that a model may do for others.
enum class Craft { Judge, Note, List };

/// Finds the members that can do a job. A model that the node does not know yet gets a few short
/// texts with planted answers; the node remembers how it did.
class Readers {
 public:
  explicit Readers(Craft craft) : craft_(craft) {}

  /// Call it in every step, from the first on. Returns true while probes are open. The
  /// model `exempt` is not probed.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders, const std::string& exempt = {});
  /// Returns the members that passed, and those with the leader's model. It notes the others in the
  /// report. Never empty.
  [[nodiscard]] std::vector<Member> able(Inquiry& inquiry, const RunView& run) const;

 private:
  void start(const Member& member, Orders& orders);

  Craft craft_;
  std::map<std::string, std::vector<TaskPtr>> probes_;  // by Member::model
  std::optional<Instant> ends_at_;
};

}  // namespace murmur::moa
