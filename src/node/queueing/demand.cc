#include "node/queueing/demand.h"

#include <algorithm>

namespace murmur::queueing {

std::size_t parts_for(std::size_t prompt_bytes, std::optional<std::uint32_t> tokens_max) {
  constexpr std::size_t kPlaceBytes = 64U << 10U;
  constexpr std::size_t kPlaceTokens = 256;
  if (!tokens_max || *tokens_max >= kPlaceTokens || prompt_bytes >= kPlaceBytes) {
    return kPlaceParts;
  }
  constexpr std::size_t kPartBytes = kPlaceBytes / kPlaceParts;
  const std::size_t cost = prompt_bytes + *tokens_max * (kPlaceBytes / kPlaceTokens);
  return std::clamp<std::size_t>((cost + kPartBytes - 1) / kPartBytes, 1, kPlaceParts);
}

QueueLimits limits_for(std::optional<std::size_t> jobs, std::optional<std::size_t> bytes) {
  // With 9/4 of one client's limit, the shares let a lone member reach that limit too.
  const QueueLimits usual;
  return {.jobs = jobs.value_or(usual.jobs),
          .bytes = bytes.value_or(usual.bytes),
          .more_jobs = jobs ? 0 : usual.jobs / 4 * 5,
          .more_bytes = bytes ? 0 : usual.bytes / 4 * 5,
          .counts_cost = !jobs};
}

}  // namespace murmur::queueing
