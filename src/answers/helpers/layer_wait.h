#pragma once

#include <span>

#include "answers/trace/trace.h"
#include "base/time.h"

namespace murmur::moa {

/// Returns for how long a layer stays open, counted from its beginning. `took` is the time until
/// its latest usable proposal ended. Requires a usable proposal.
[[nodiscard]] Duration layer_wait(std::span<const ProposalTrace* const> layer, Duration took);

}  // namespace murmur::moa
