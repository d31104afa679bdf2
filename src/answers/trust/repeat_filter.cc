#include "answers/trust/repeat_filter.h"

#include <algorithm>
#include <set>

#include "base/hash.h"

namespace murmur::moa {

std::vector<Opinion> RepeatFilter::apply(const Asked& asked, std::vector<Opinion> opinions) {
  if (opinions.size() < 2) { return opinions; }
  if (!remember(asked, opinions)) {
    for (Opinion& opinion : opinions) { opinion.answer.clear(); }
  }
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

}  // namespace murmur::moa
