#pragma once

#include <memory>

#include "answers/run/machine.h"

namespace murmur::moa {

/// Returns the machine of `auto` for a node whose model was trained to aggregate. Layers are opened
/// until answers agree. If they never do, the model writes a synthesis, and the draft replaces a
/// bad one (docs/decisions/0003-auto-holds-the-start-of-a-synthesis.md).
[[nodiscard]] std::unique_ptr<Machine> vote_or_synthesise();

}  // namespace murmur::moa
