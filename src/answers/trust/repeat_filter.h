#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "answers/trust/reliability.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// Keeps answers that are no new evidence away from Reliability. Its state is never saved.
///
/// A question counts once for the same members. Otherwise a user who repeats one trick question
/// would discredit the only model that gets it right.
class RepeatFilter {
 public:
  /// Returns the opinions, with an empty answer in place of each one that does not count.
  [[nodiscard]] std::vector<Opinion> apply(const Asked& asked, std::vector<Opinion> opinions);

 private:
  /// Remembers a question. Returns whether it is new for these members.
  bool remember(const Asked& asked, const std::vector<Opinion>& opinions);

  std::deque<std::uint64_t> questions_;  // hashes of the newest Reliability::kQuestionsMax
};

}  // namespace murmur::moa
