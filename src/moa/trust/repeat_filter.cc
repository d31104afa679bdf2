#include "moa/trust/repeat_filter.h"

#include <algorithm>
#include <set>

#include "base/hash.h"
#include "moa/tuning.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kStreaksMax = 256;

}  // namespace

std::vector<Opinion> RepeatFilter::apply(const Asked& asked, std::vector<Opinion> opinions) {
  if (opinions.size() < 2) { return opinions; }
  if (!remember(asked, opinions)) {
    for (Opinion& opinion : opinions) { opinion.answer.clear(); }
  }
  if (std::ranges::count(kUnguessableKinds, asked.wanted) > 0) { drop_lucky_answers(opinions); }
  return opinions;
}

bool RepeatFilter::remember(const Asked& asked, const std::vector<Opinion>& opinions) {
  std::set<std::string> members;
  for (const auto& [source, answer] : opinions) {
    members.insert(source.node + '\t' + source.model);
  }
  TraceHash hash;
  hash.add(asked.words);
  for (const std::string& member : members) { hash.add(member); }
  if (std::ranges::count(questions_, hash.value()) > 0) { return false; }
  questions_.push_back(hash.value());
  if (questions_.size() > Reliability::kQuestionsMax) { questions_.pop_front(); }
  return true;
}

void RepeatFilter::drop_lucky_answers(std::vector<Opinion>& opinions) {
  if (streaks_.size() >= kStreaksMax) { streaks_.clear(); }
  std::set<std::string> changed;  // the answers of members that said something else before
  for (const auto& [source, answer] : opinions) {
    if (answer.empty()) { continue; }
    Streak& streak = streaks_[source.node];
    streak = {answer, streak.answer == answer ? streak.length + 1 : 1};
    if (streak.length == 1) { changed.insert(answer); }
  }
  for (auto& [source, answer] : opinions) {
    if (changed.contains(answer) && streaks_[source.node].length >= kTuning.learning.stuck_after) {
      answer.clear();
    }
  }
}

}  // namespace murmur::moa
