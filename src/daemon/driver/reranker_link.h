#pragma once

#include <functional>
#include <string>
#include <utility>

#include "engine/reranker.h"
#include "node/effects.h"
#include "node/input.h"

namespace murmur::daemon {

/// Connects the core to the node's reranker: tells it which one there is, and answers each of its
/// rankings once. Without attach() the node has none.
class RerankerLink {
 public:
  /// Returns the path of the reranker that the node should use now; empty: none.
  using FindModel = std::function<std::string()>;

  /// `tell` gives an input to the core.
  explicit RerankerLink(std::function<void(node::Input)> tell) : tell_(std::move(tell)) {}

  /// `reranker` must outlive the last step.
  void attach(engine::Reranker& reranker, FindModel find_model);
  /// Tells the core if a reranker has been pulled or removed. Call it before a run that may rank.
  void refresh();
  void perform(const node::RankTexts& order);

 private:
  std::function<void(node::Input)> tell_;
  engine::Reranker* reranker_ = nullptr;
  FindModel find_model_;
  std::string model_path_;  // empty: none
};

}  // namespace murmur::daemon
