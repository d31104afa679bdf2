#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "lab/sim/load_plan.h"

namespace murmur::study {

/// Writes a script for each node that gives its jobs the schedule's service times. Returns the
/// files' names in order.
[[nodiscard]] Result<std::vector<std::string>> write_scripts(const std::string& folder,
                                                             const sim::LoadSchedule& schedule);

}  // namespace murmur::study
