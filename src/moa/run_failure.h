#pragma once

#include <string>
#include <vector>

#include "base/failure.h"
#include "moa/trace.h"

namespace murmur::moa {

/// Returns what became of each proposal but `except`, in words.
[[nodiscard]] std::string outcomes_of(const std::vector<LayerTrace>& layers,
                                      const ProposalTrace* except = nullptr);

/// Returns the failure of a run whose layers brought nothing usable. Requires at least one layer.
[[nodiscard]] Failure no_proposals(const std::vector<LayerTrace>& layers, bool out_of_time);

}  // namespace murmur::moa
