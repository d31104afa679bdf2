#include "lab/sim/prefix_cache.h"

#include <algorithm>
#include <utility>

#include "lab/sim/names.h"

namespace murmur::sim {

void PrefixCache::keep(prompt::Prompt prompt, std::uint32_t tokens) {
  kept_ = std::move(prompt);
  tokens_ = tokens;
}

std::uint32_t PrefixCache::tokens_known(const prompt::Prompt& prompt) const {
  // The instruction to join proposals comes first, so a prompt without them begins differently.
  if (prompt.conversation != kept_.conversation || !prompt.proposals || !kept_.proposals) {
    return 0;
  }
  std::uint32_t common = tokens_of(prompt::Prompt{prompt.conversation});
  const auto other = std::ranges::mismatch(*prompt.proposals, *kept_.proposals).in1;
  for (auto same = prompt.proposals->begin(); same != other; ++same) { common += tokens_of(*same); }
  return std::min(common, tokens_);
}

}  // namespace murmur::sim
