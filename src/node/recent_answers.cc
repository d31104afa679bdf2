#include "node/recent_answers.h"

#include <algorithm>
#include <string>
#include <utility>

namespace murmur::node {

void RecentAnswers::add(RunId run, std::uint64_t question, moa::Topic topic,
                        const moa::Source& writer, const std::vector<moa::Opinion>& opinions) {
  Entry entry{run, question, topic, {{writer}}};
  const auto own = std::ranges::find(opinions, writer.node,
                                     [](const moa::Opinion& it) { return it.source.node; });
  const std::string answer = own == opinions.end() ? "" : own->answer;
  for (const moa::Opinion& opinion : opinions) {
    const bool is_new = std::ranges::none_of(
        entry.voices, [&](const Voice& it) { return it.source.model == opinion.source.model; });
    if (is_new && !answer.empty() && !opinion.answer.empty()) {
      entry.voices.push_back({opinion.source, opinion.answer == answer});
    }
  }
  entries_.push_back(std::move(entry));
  if (entries_.size() > kAnswersMax) { entries_.pop_front(); }
}

bool RecentAnswers::judge(RunId run, std::optional<bool> is_right, moa::Reliability& reliability) {
  const auto entry = std::ranges::find(entries_, run, &Entry::run);
  if (entry == entries_.end()) { return false; }
  for (Entry& other : entries_) {
    const bool is_other_try = other.run != run && other.question == entry->question &&
                              other.voices.front().source == entry->voices.front().source;
    if (is_other_try && is_right) { replace_verdict(other, std::nullopt, reliability); }
  }
  replace_verdict(*entry, is_right, reliability);
  return true;
}

void RecentAnswers::replace_verdict(Entry& entry, std::optional<bool> is_right,
                                    moa::Reliability& reliability) {
  const std::optional<bool> before = std::exchange(entry.verdict, is_right);
  for (const Voice& voice : entry.voices) {
    const auto for_it = [&](std::optional<bool> verdict) {
      if (voice.agrees) { return verdict; }
      return verdict == true ? std::optional(false) : std::nullopt;
    };
    if (for_it(before) != for_it(is_right)) {
      reliability.record_verdict(voice.source, entry.topic, for_it(before), for_it(is_right));
    }
  }
}

}  // namespace murmur::node
