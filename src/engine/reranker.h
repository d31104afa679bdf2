#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace murmur::engine {

inline constexpr std::uint32_t kPairTokensMax = 512;  ///< cross-encoders are trained with no more

/// Texts to score by how well each answers a query.
struct Ranking {
  std::string model_path;  ///< the reranker's GGUF file
  std::string query;
  std::vector<std::string> texts;
};

/// Scores texts with a small model beside the node's engine. One thread.
class Reranker {
 public:
  /// Gets a score for each text, in their order; higher is better. The error is for the user.
  using OnScores = std::function<void(Result<std::vector<double>> scores)>;

  Reranker() = default;
  Reranker(const Reranker&) = delete;
  Reranker& operator=(const Reranker&) = delete;
  virtual ~Reranker() = default;

  /// Calls `on_scores` exactly once, and never from inside this call. Of a text that is too long
  /// for the model, the beginning counts.
  virtual void rank(Ranking ranking, OnScores on_scores) = 0;
};

}  // namespace murmur::engine
