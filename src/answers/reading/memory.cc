#include "answers/reading/memory.h"

namespace murmur::moa {
namespace {

/// More texts than any cluster's caches hold. The oldest is forgotten first.
constexpr std::size_t kReadsRememberedMax = 8192;
/// Members name their models themselves. If there are more, all are probed again.
constexpr std::size_t kAptitudesMax = 256;

}  // namespace

void ReadingMemory::read(std::uint64_t key, NodeId node) {
  LastRead& last = reads_[key];
  keys_.erase(last.order);
  last = {node, ++count_};
  keys_.emplace(count_, key);
  if (keys_.size() > kReadsRememberedMax) { reads_.erase(keys_.extract(keys_.begin()).mapped()); }
}

std::optional<ReadingMemory::LastRead> ReadingMemory::last_read(std::uint64_t key) const {
  const auto found = reads_.find(key);
  return found == reads_.end() ? std::nullopt : std::optional(found->second);
}

void ReadingMemory::probed(const std::string& model, Aptitude aptitude) {
  if (aptitudes_.size() >= kAptitudesMax) { aptitudes_.clear(); }
  aptitudes_[model] = aptitude;
}

Aptitude ReadingMemory::aptitude_of(const std::string& model) const {
  const auto found = aptitudes_.find(model);
  return found == aptitudes_.end() ? Aptitude{} : found->second;
}

}  // namespace murmur::moa
