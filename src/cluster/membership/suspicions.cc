#include "cluster/membership/suspicions.h"

#include "base/assert.h"

namespace murmur::membership {

void Suspicions::add(std::string_view suspect, const Suspicion& suspicion) {
  const bool is_new = by_suspect_.emplace(suspect, suspicion).second;
  MURMUR_ASSERT(is_new);
  deadlines_.insert({suspicion.deadline(), std::string(suspect)});
}

bool Suspicions::accuse(std::string_view suspect, std::string_view accuser) {
  const auto running = by_suspect_.find(suspect);
  MURMUR_ASSERT(running != by_suspect_.end());
  deadlines_.erase({running->second.deadline(), running->first});
  const bool is_news = running->second.accuse(accuser);
  deadlines_.insert({running->second.deadline(), running->first});
  return is_news;
}

void Suspicions::drop(std::string_view suspect) {
  const auto running = by_suspect_.find(suspect);
  if (running == by_suspect_.end()) { return; }
  deadlines_.erase({running->second.deadline(), running->first});
  by_suspect_.erase(running);
}

std::optional<std::string> Suspicions::due(Instant now) const {
  if (deadline() > now) { return std::nullopt; }
  return deadlines_.begin()->second;
}

}  // namespace murmur::membership
