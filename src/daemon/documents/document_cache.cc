#include "daemon/documents/document_cache.h"

#include <span>
#include <utility>

namespace murmur::daemon {

void DocumentCache::add(const std::string& id, document::DocumentPtr document) {
  if (find(id)) { return; }
  bytes_ += bytes_of(*document);
  entries_.push_front({id, std::move(document)});
  by_id_[entries_.front().id] = entries_.begin();
  while (bytes_ > bytes_max_ && entries_.size() > 1) {
    bytes_ -= bytes_of(*entries_.back().document);
    by_id_.erase(entries_.back().id);
    entries_.pop_back();
  }
}

document::DocumentPtr DocumentCache::find(std::string_view id) {
  const auto found = by_id_.find(id);
  if (found == by_id_.end()) { return nullptr; }
  entries_.splice(entries_.begin(), entries_, found->second);
  return found->second->document;
}

std::size_t DocumentCache::bytes_of(const document::Document& document) {
  constexpr std::size_t kEntryBytes = 1024;
  const auto size = [](const auto&... all) { return (std::span(all).size_bytes() + ...); };
  return kEntryBytes + size(document.source.text, document.source.pages, document.source.headings,
                            document.passages, document.parts, document.postings);
}

}  // namespace murmur::daemon
