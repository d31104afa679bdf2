#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <string_view>

#include "answers/document/document.h"

namespace murmur::daemon {

/// Documents by id, in a limited amount of memory. The least recently used ones make room; the
/// newest stays even if it exceeds the limit alone.
class DocumentCache {
 public:
  explicit DocumentCache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void add(const std::string& id, document::DocumentPtr document);
  /// Returns null for an unknown id. A hit counts as a use.
  [[nodiscard]] document::DocumentPtr find(std::string_view id);

  /// Returns about how much memory a document takes.
  [[nodiscard]] static std::size_t bytes_of(const document::Document& document);

 private:
  struct Entry {
    std::string id;
    document::DocumentPtr document;
  };

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::list<Entry> entries_;  // the most recently used first
  std::map<std::string_view, std::list<Entry>::iterator> by_id_;
};

}  // namespace murmur::daemon
