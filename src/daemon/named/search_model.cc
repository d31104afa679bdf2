#include "daemon/named/search_model.h"

#include <boost/asio/post.hpp>
#include <utility>

#include "engine/llama_api.h"
#include "models/names.h"

namespace murmur::daemon {

void SearchModel::Call::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                               const moa::RunTrace* /*trace*/) {
  if (const auto* const failure = std::get_if<Failure>(&end)) {
    return done(Error{failure->message});
  }
  done({boost::system::in_place_value, std::move(body)});
}

void SearchModel::rank(engine::Ranking ranking, OnScores on_scores) {
  const auto call = calls_.emplace(calls_.end());
  const auto read = embeds_ ? engine::parse_vectors : engine::parse_scores;
  call->done = [this, call, read, count = ranking.texts.size(),
                on_scores = std::move(on_scores)](const Result<std::string>& body) {
    boost::asio::post(executor_,
                      [this, call, on_scores, scores = body ? read(*body, count) : body.error()] {
                        calls_.erase(call);
                        on_scores(scores);
                      });
  };
  const wire::ModelOffer offer{.name = models::stem_of(models::base_name(ranking.model_path)),
                               .kind = embeds_ ? "embedding" : "reranking"};
  const auto request = embeds_ ? engine::embedding_request(ranking.texts)
                               : engine::reranking_request(ranking.query, ranking.texts);
  // The table may stop an engine, which it must not do inside a step of that engine's core.
  const bool is_indexing = embeds_ && ranking.texts.size() > 1;  // a question is one text
  boost::asio::post(executor_, [=, this, model = ShelvedModel{offer, ranking.model_path}] {
    table_.search(model, openai::wrapped(request), is_indexing, *call);
  });
}

}  // namespace murmur::daemon
