#include "daemon/cluster/answer_counts.h"

#include <algorithm>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"

namespace murmur::daemon {

AnswerCounts AnswerCounts::from_text(std::string_view text) {
  constexpr std::uint64_t kCountMax = std::uint64_t{1} << 44U;  // the sum is exact as a double
  AnswerCounts read;
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    const std::size_t tab = line.find('\t');
    if (tab == std::string_view::npos || read.counts_.size() == kMembersMax) { continue; }
    const auto count = as_number_within<std::uint64_t>(line.substr(0, tab), 0, kCountMax);
    if (count) { read.counts_.emplace(line.substr(tab + 1), *count); }
  }
  return read;
}

std::string AnswerCounts::to_text() const {
  std::string text;
  for (const auto& [member, count] : counts_) {
    text.append(std::to_string(count)).append("\t").append(member).append("\n");
  }
  return text;
}

void AnswerCounts::add(std::string_view member) {
  std::string name = printable(member);
  if (counts_.size() == kMembersMax && !counts_.contains(name)) {
    counts_.erase(std::ranges::min_element(counts_, {}, [](const auto& it) { return it.second; }));
  }
  ++counts_[std::move(name)];
}

void AnswerCounts::forget(std::string_view member) { counts_.erase(printable(member)); }

void AnswerCounts::fill(http::ClusterView& view) const {
  view.answers = 0;
  for (const auto& [member, count] : counts_) { view.answers += count; }
  if (view.answers == 0) { return; }
  for (auto* const list : {&view.members, &view.away}) {
    for (http::PeerView& member : *list) {
      const auto found = counts_.find(member.is_self ? std::string(kOwn) : printable(member.name));
      member.answers = found == counts_.end() ? 0 : found->second;
      member.answer_share = static_cast<double>(member.answers) / static_cast<double>(view.answers);
    }
  }
}

}  // namespace murmur::daemon
