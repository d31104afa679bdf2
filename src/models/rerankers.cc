#include "models/rerankers.h"

#include <utility>

#include "base/say.h"
#include "engine/gguf_check.h"

namespace murmur::models {

bool is_reranker(const std::string& path) {
  const auto summary = engine::check_gguf(path);
  return summary && summary->is_reranker;
}

bool is_embedder(const std::string& path) {
  const auto summary = engine::check_gguf(path);
  return summary && summary->pooling != engine::Pooling::None && !summary->is_reranker;
}

Error cannot_chat(const std::string& name) { return Error{say("model_is_reranker", name)}; }

const RerankerFinder::Seen& RerankerFinder::look_at(const StoredModel& model) {
  std::error_code gone;
  const auto written_at = std::filesystem::last_write_time(model.path, gone);
  Seen& seen = seen_[model.path];
  if (seen.written_at != written_at || seen.bytes != model.bytes) {
    seen = {written_at, model.bytes, models::is_reranker(model.path),
            models::is_embedder(model.path)};
  }
  return seen;
}

bool RerankerFinder::is_reranker(const StoredModel& model) { return look_at(model).is_reranker; }

std::optional<StoredModel> RerankerFinder::newest_in(const Store& store, bool embeds) {
  std::optional<StoredModel> newest;
  auto newest_at = std::filesystem::file_time_type::min();
  for (StoredModel& model : store.models()) {
    const Seen& seen = look_at(model);
    if (!(embeds ? seen.is_embedder : seen.is_reranker) || seen.written_at < newest_at) {
      continue;
    }
    newest_at = seen.written_at;
    newest = std::move(model);
  }
  return newest;
}

}  // namespace murmur::models
