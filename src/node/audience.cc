#include "node/audience.h"

#include <memory>
#include <utility>
#include <vector>

namespace murmur::node {

PeerDirectoryPtr Audience::among(PeerDirectoryPtr named) const {
  if (!names_) { return named; }
  std::vector<PeerDirectory::Entry> entries;
  for (const PeerDirectory::Entry& entry : *named) {
    if (names_->contains(entry.identity.name)) { entries.push_back(entry); }
  }
  return std::make_shared<const PeerDirectory>(std::move(entries));
}

void Audience::learn(const membership::NameBook& book) {
  if (!names_) { return; }
  for (const std::string& name : *names_) {
    const auto* const holder = book.find(name);
    if (holder == nullptr) { continue; }
    if (keys_.find(name) == nullptr) { keys_.bind(name, holder->key); }
  }
}

bool Audience::includes(std::string_view name, std::string_view key) const {
  if (!names_) { return true; }
  const auto* const holder = keys_.find(name);
  return holder != nullptr && holder->key == key;
}

}  // namespace murmur::node
