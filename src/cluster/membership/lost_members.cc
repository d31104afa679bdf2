#include "cluster/membership/lost_members.h"

#include <algorithm>
#include <iterator>

namespace murmur::membership {

void LostMembers::add(Instant now, const Record& record) {
  if (by_name_.size() == kMax && !by_name_.contains(record.name)) {
    const auto earlier = [](const auto& left, const auto& right) {
      return left.second.since < right.second.since;
    };
    by_name_.erase(std::min_element(by_name_.begin(), by_name_.end(), earlier));
  }
  by_name_.insert_or_assign(record.name, Lost{record.endpoint, now});
}

void LostMembers::forget(std::string_view name) {
  const auto found = by_name_.find(name);
  if (found != by_name_.end()) { by_name_.erase(found); }
}

std::optional<gossip::Endpoint> LostMembers::draw(Instant now, Duration keep_for, std::size_t alive,
                                                  Rng& rng) {
  std::erase_if(by_name_, [&](const auto& entry) { return now - entry.second.since > keep_for; });
  if (by_name_.empty()) { return std::nullopt; }
  if (rng.below(std::max<std::uint64_t>(1, alive)) >= by_name_.size()) { return std::nullopt; }
  const auto drawn = static_cast<std::ptrdiff_t>(rng.below(by_name_.size()));
  return std::next(by_name_.begin(), drawn)->second.endpoint;
}

}  // namespace murmur::membership
