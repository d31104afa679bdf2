#include "answers/reading/table/review/cues.h"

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
  // These are the log-odds of each cue by itself. In doubt, the model stays free.
  return {.share = share > std::max(kUnit / 2, difference),
          .difference = difference > std::max(kUnit / 2, share),
          .spending = spending > 0,
          .refers_back = back > 0,
          .stands_alone = back < -kUnit / 2};
}

}  // namespace murmur::table
