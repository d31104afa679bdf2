#pragma once

#include <functional>

#include "channel.h"
#include "model.h"

namespace murmur::together {

/// Computes some layers of one prompt for the writer behind `channel`. Returns when that is done,
/// when the writer hangs up or breaks the protocol, and soon after `should_stop` is true.
void help_to_read(const Model& model, const Channel& channel,
                  const std::function<bool()>& should_stop);

}  // namespace murmur::together
