#include "daemon/driver/reranker_link.h"

#include <spdlog/spdlog.h>

#include <vector>

#include "base/printable.h"
#include "base/say.h"
#include "models/names.h"

namespace murmur::daemon {

void RerankerLink::attach(engine::Reranker& reranker, FindModel find_model) {
  reranker_ = &reranker;
  find_model_ = std::move(find_model);
}

void RerankerLink::refresh() {
  if (reranker_ == nullptr) { return; }
  std::string path = find_model_();
  if (path == model_path_) { return; }
  model_path_ = std::move(path);
  tell_(node::RerankerChanged{models::stem_of(models::base_name(model_path_))});
}

void RerankerLink::perform(const node::RankTexts& order) {
  const RankingId ranking = order.ranking;
  if (model_path_.empty()) {
    return tell_(node::TextsRanked{ranking, {}, say("reranker_removed")});
  }
  const auto on_scores = [this, ranking](Result<std::vector<double>> scores) {
    if (scores) { return tell_(node::TextsRanked{ranking, *std::move(scores)}); }
    spdlog::warn("the reranker failed: {}", printable(scores.error().message));
    tell_(node::TextsRanked{ranking, {}, scores.error().message});
  };
  reranker_->rank({model_path_, order.query, order.texts}, on_scores);
}

}  // namespace murmur::daemon
