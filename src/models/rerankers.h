#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "models/store.h"

namespace murmur::models {

/// Returns whether the file is a complete GGUF model that scores texts, and so cannot chat.
[[nodiscard]] bool is_reranker(const std::string& path);

/// The same for a model that only makes embeddings.
[[nodiscard]] bool is_embedder(const std::string& path);

/// Returns the error for a reranker that was named where a language model is needed.
[[nodiscard]] Error cannot_chat(const std::string& name);

/// Finds the rerankers and embedding models of a store. Reads each file again only after it has
/// changed.
class RerankerFinder {
 public:
  [[nodiscard]] bool is_reranker(const StoredModel& model);
  [[nodiscard]] bool is_embedder(const StoredModel& model) { return look_at(model).is_embedder; }
  /// Returns the reranker, or else the embedding model, that was pulled or put there last.
  [[nodiscard]] std::optional<StoredModel> newest_in(const Store& store, bool embeds = false);

 private:
  struct Seen {
    std::filesystem::file_time_type written_at;
    std::uint64_t bytes = 0;
    bool is_reranker = false;
    bool is_embedder = false;
  };
  const Seen& look_at(const StoredModel& model);

  std::map<std::string, Seen> seen_;  // by path
};

}  // namespace murmur::models
