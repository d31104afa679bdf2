#include "daemon/core/engine_links.h"

#include <gtest/gtest.h>

#include <vector>

namespace murmur::daemon {
namespace {

/// Remembers its rankings, and scores only when the test does.
class ListeningReranker final : public engine::Reranker {
 public:
  void rank(engine::Ranking ranking, OnScores on_scores) override {
    asked.emplace_back(std::move(ranking), std::move(on_scores));
  }
  std::vector<std::pair<engine::Ranking, OnScores>> asked;
};

class LinkedReranker : public testing::Test {
 public:
  LinkedReranker() {
    link.attach(reranker, [this] { return path; });
  }
  void find(std::string found) {
    path = std::move(found);
    link.refresh();
  }
  [[nodiscard]] const node::TextsRanked& ranked() const {
    return std::get<node::TextsRanked>(told.back());
  }

  std::string path;
  std::vector<node::Input> told;
  ListeningReranker reranker;
  RerankerLink link{[this](node::Input input) { told.push_back(std::move(input)); }};
};

TEST_F(LinkedReranker, TellsTheCoreOfEachChangeOnce) {
  for (const char* found : {"", "/models/small.gguf", "/models/small.gguf", ""}) { find(found); }
  ASSERT_EQ(told.size(), 2U);
  EXPECT_EQ(std::get<node::RerankerChanged>(told[0]).model, "small");
  EXPECT_EQ(std::get<node::RerankerChanged>(told[1]).model, "");
}

TEST_F(LinkedReranker, AnswersEachRankingWithItsScoresOrItsFailure) {
  find("/models/small.gguf");
  link.perform({RankingId{7}, "who?", {"a", "b"}});
  link.perform({RankingId{8}, "why?", {"c"}});
  EXPECT_EQ(reranker.asked.at(0).first.model_path, "/models/small.gguf");
  EXPECT_EQ(reranker.asked.at(0).first.query, "who?");
  reranker.asked.at(1).second(Error{"out of memory"});
  EXPECT_EQ(ranked().ranking, RankingId{8});
  EXPECT_EQ(ranked().failure, "out of memory");
  reranker.asked.at(0).second(std::vector{1.5, -2.0});
  EXPECT_EQ(ranked().ranking, RankingId{7});
  EXPECT_EQ(ranked().scores, (std::vector{1.5, -2.0}));
  EXPECT_EQ(told.size(), 3U);
}

TEST_F(LinkedReranker, FailsARankingIfTheModelWasRemovedMeanwhile) {
  find("/models/small.gguf");
  find("");
  link.perform({RankingId{7}, "who?", {"a"}});
  EXPECT_EQ(ranked().failure, "it was removed");
  EXPECT_TRUE(reranker.asked.empty());
}

}  // namespace
}  // namespace murmur::daemon
