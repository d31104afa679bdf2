#pragma once

#include "api/json/json_reader.h"

namespace murmur::openai {

/// The most tokens that a penalty for repetitions may look back: more than any model's context.
inline constexpr std::size_t kPenaltyTokensMax = 1U << 20U;

/// Reports a problem for the first field of a request that exceeds a node's limits for
/// llama-server: values that would crash it or keep it busy for everybody. Applies to every route.
/// Fields that are not in the table cost no more than their bytes.
void check_bounds(const Field& body);

}  // namespace murmur::openai
