#pragma once

#include <string>
#include <vector>

#include "base/failure.h"
#include "moa/run/strategy.h"
#include "moa/run/trace.h"

namespace murmur::moa {

/// Returns what became of each proposal but `except`, in words.
[[nodiscard]] std::string outcomes_of(const std::vector<LayerTrace>& layers,
                                      const ProposalTrace* except = nullptr);

/// Returns the failure of a run whose layers brought nothing usable. Requires at least one layer.
[[nodiscard]] Failure no_proposals(const std::vector<LayerTrace>& layers, bool out_of_time);

/// The engines that failed on a run's prompt.
struct FailedEngines {
  bool own = false;
  /// Includes peers whose engine died of it earlier: a client that repeats its request must not
  /// reach further engines.
  std::size_t others = 0;
};
[[nodiscard]] FailedEngines engines_that_failed(const std::vector<LayerTrace>& layers,
                                                const std::vector<OwnText>& texts);

}  // namespace murmur::moa
