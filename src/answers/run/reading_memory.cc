#include "answers/run/reading_memory.h"

namespace murmur::moa {
namespace {

/// More texts than any cluster's caches hold. The oldest is forgotten first.
constexpr std::size_t kReadsRememberedMax = 8192;

}  // namespace

void ReadingMemory::read(std::uint64_t key, NodeId node, ShownTexts shown) {
  LastRead& last = reads_[key];
  keys_.erase(last.order);
  last = {node, ++count_, std::move(shown)};
  keys_.emplace(count_, key);
  if (keys_.size() > kReadsRememberedMax) { reads_.erase(keys_.extract(keys_.begin()).mapped()); }
}

std::optional<ReadingMemory::LastRead> ReadingMemory::last_read(std::uint64_t key) const {
  const auto found = reads_.find(key);
  return found == reads_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace murmur::moa
