#include "answers/reading/table/cues.h"

#include <algorithm>

#include "answers/kind/kind.h"
#include "answers/kind/sentence_model.h"

namespace murmur::moa {
/// The content of cues.bin. The build defines it.
extern const std::string_view kCueWeights;
}  // namespace murmur::moa

namespace murmur::table {

Cues cues_in(std::string_view question) {
  constexpr int kUnit = moa::SentenceModel::kScale;
  std::array<int, kCueHeadings.size()> scores{};
  moa::score_sentence(moa::kCueWeights, moa::as_one_sentence(question), scores);
  const auto [none, share, difference, spending, back] = scores;
  // Several cues can hold at once. In doubt, the model stays free.
  const int best = std::ranges::max(scores);
  const int least = std::max(none + kUnit, best - (3 * kUnit / 2));
  return {.share = share > std::max(least, difference),
          .difference = difference > std::max(least, share),
          .spending = spending > std::max(none, best - (2 * kUnit)),
          .refers_back = back > std::max(none, best - (3 * kUnit / 2))};
}

}  // namespace murmur::table
