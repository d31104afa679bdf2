#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <list>

#include "daemon/named/model_table.h"
#include "engine/reranker.h"

namespace murmur::daemon {

/// Reranks or embeds texts for the node's search of documents, as jobs of the table of models.
class SearchModel final : public engine::Reranker {
 public:
  /// An embedder needs no query, and gives its vectors in a row. `table` must outlive it.
  SearchModel(boost::asio::any_io_executor executor, ModelTable& table, bool embeds)
      : executor_(std::move(executor)),
        table_(table),
        embeds_(embeds) {}

  void rank(engine::Ranking ranking, OnScores on_scores) override;

 private:
  struct Call final : http::ReplySink {
    void on_piece(const prompt::Delta& piece) override { body += piece.event ? *piece.event : ""; }
    void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                const moa::RunTrace* /*trace*/) override;

    std::string body;
    std::function<void(Result<std::string>)> done;
  };

  boost::asio::any_io_executor executor_;
  ModelTable& table_;
  bool embeds_;
  std::list<Call> calls_;
};

}  // namespace murmur::daemon
