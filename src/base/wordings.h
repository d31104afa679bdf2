#pragma once

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/wordings/answers.h"
#include "base/wordings/cluster.h"
#include "base/wordings/documents.h"
#include "base/wordings/jobs.h"
#include "base/wordings/split.h"

// The sentences that a node makes for people. say() fills one in. A released code keeps its meaning
// and the names of its values. A new row needs a translation in web/src, and
// `node tests/sdk/wordings.mjs` copies it to docs/dev/codes.md.
namespace murmur {

template <std::size_t... kSizes>
[[nodiscard]] constexpr auto joined_wordings(const std::array<Wording, kSizes>&... tables) {
  std::array<Wording, (kSizes + ...)> all{};
  auto next = all.begin();
  ((next = std::copy(tables.begin(), tables.end(), next)), ...);
  return all;
}

inline constexpr auto kWordings = joined_wordings(kAnswerWordings, kDocumentWordings, kJobWordings,
                                                  kClusterWordings, kSplitWordings);

}  // namespace murmur
