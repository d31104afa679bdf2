#include "answers/language/search.h"

#include <gtest/gtest.h>

#include "answers/language/document_test_support.h"
#include "answers/language/support.h"
#include "answers/language/tally.h"
#include "answers/language/vectors.h"

namespace murmur::document {
namespace {

/// Paragraphs with filler between them.
struct Haystack {
  explicit Haystack(const std::vector<std::string>& paragraphs)
      : files{test::named("a.txt", {joined(paragraphs)})} {}
  static std::string joined(const std::vector<std::string>& paragraphs) {
    std::string text = test::filler(30);
    for (const std::string& paragraph : paragraphs) { text += paragraph + " " + test::filler(5); }
    return text;
  }
  [[nodiscard]] std::string chosen_for(std::string_view question) const {
    const Query query = Query().add(question);
    std::string text;
    for (const std::uint32_t it : choose(collection, search(collection, query, 50), query, 800)) {
      text += collection.text_of(it);
    }
    return text;
  }
  [[nodiscard]] std::vector<std::string> quotes(std::string_view question,
                                                std::string_view answer) const {
    const Range all{0, collection.passages()};
    std::vector<std::string> texts;
    for (const Quote quote : support_for(collection, {&all, 1}, question, answer, 3)) {
      texts.emplace_back(quote.span.in(files[0].document->source.text));
    }
    return texts;
  }

  std::vector<Named> files;
  Collection collection{files};
};

TEST(Search, FindsARareWordAndLeavesOutWhatDoesNotMatch) {
  const Haystack hay({"The shed's code is 7391.", "食堂在三楼。"});
  EXPECT_TRUE(hay.chosen_for("Which code opens the shed?").starts_with("The shed's code"));
  EXPECT_LT(hay.chosen_for("Which code opens the shed?").size(), 600U);
  EXPECT_TRUE(hay.chosen_for("食堂在几楼？").starts_with("食堂"));
}

TEST(Search, ReadsFromTheStartIfNothingMatches) {
  const Haystack hay({});
  const std::vector<Hit> hits = search(hay.collection, Query().add("zebra"), 2, {0});
  ASSERT_EQ(hits.size(), 2U);
  EXPECT_EQ(hits[0].passage, 1U);
  EXPECT_GT(hay.chosen_for("zebra").size(), 2000U);
  EXPECT_EQ(share_known(hay.collection, "zebra"), 0);
  EXPECT_EQ(share_known(hay.collection, "staff"), 1);
}

TEST(Search, LeavesOutNearMissesIfOneSentenceHasAllWords) {
  const Haystack hay({"The pin of red fox is 1. The pin of old owl is 2.",
                      "The pin of red owl is 3.", "The pin of red cat is 4."});
  const std::string one = hay.chosen_for("Tell me the pin of red owl");
  EXPECT_TRUE(one.starts_with("The pin of red owl is 3."));
  EXPECT_EQ(one.find("cat"), std::string::npos);
  EXPECT_NE(hay.chosen_for("Tell me the pin of owl and cat").find("cat"), std::string::npos);
}

TEST(Search, FindsAFileByItsName) {
  const std::vector files{test::named("queue.cc", {"int push();"}),
                          test::named("timer.cc", {"int tick();"})};
  const Collection collection(files);
  EXPECT_EQ(search(collection, Query().add("What does timer.cc do?"), 1).at(0).passage, 1U);
  EXPECT_EQ(share_known(collection, "timer"), 1);
}

TEST(Search, FollowsANameToItsOwnParagraph) {
  const Haystack hay({"Lumen Rides\nFounded in Bern.", "Lumen Rides built Vortex.",
                      "Lumen Rides is one of many firms on a list."});
  EXPECT_NE(hay.chosen_for("Where is Vortex from?").find("Bern"), std::string::npos);
}

TEST(Search, FollowsAChainOfRareWords) {
  const Haystack hay(
      {"Let QX be 4711.", "Let RW be QX.", "Let SV be RW.", "Let TU be SV.", "Let AB be 99."});
  const std::string text = hay.chosen_for("Which have 4711?");
  EXPECT_NE(text.find("TU"), std::string::npos);
  EXPECT_EQ(text.find("AB"), std::string::npos);
}

TEST(Support, IsTheSentenceWithTheAnswerThatIsClosestToTheQuestion) {
  const Haystack hay({"We have 28 desks.", "Leave is 28 days.", "Leave is paid.", "Ada signs."});
  using Quotes = std::vector<std::string>;
  EXPECT_EQ(hay.quotes("How long is leave?", "28"), Quotes{"Leave is 28 days."});
  EXPECT_EQ(hay.quotes("How long is leave?", "28 days; Ada signs").size(), 2U);
  EXPECT_EQ(hay.quotes("Zebra?", "Giraffe"), Quotes{});
}

TEST(Wording, DropsSentencesWithInventedNumbers) {
  const Wording wording("We add 8.5 per cent after 4 years.");
  EXPECT_EQ(wording.without_foreign_numbers("Pay is good. It is 10.00 a week.\n- Pension: 8.5%"),
            "Pay is good. - Pension: 8.5%");
}

TEST(Tally, CountsWholeWordsInAnyCase) {
  const Haystack hay(
      {"Ann Berg: hello.\nANN BERG: Anna Berg? Ask Ann Berg's son.", "北京市很大，我爱北京。"});
  Mentions name("Ann Berg");
  Mentions city("北京");
  WordCounts words;
  for (std::uint32_t i = 0; i < hay.collection.passages(); ++i) {
    name.add(hay.collection, i);
    city.add(hay.collection, i);
    words.add(hay.collection, i);
  }
  EXPECT_EQ(name.count(), 3U);
  EXPECT_EQ(name.line_starts(), 2U);
  EXPECT_EQ(city.count(), 2U);
  using Top = std::vector<std::pair<std::string, std::uint64_t>>;
  EXPECT_EQ(words.top(2), (Top{{"about", 200}, {"and", 200}}));
}

TEST(Search, FindsByMeaningWhatSharesNoWord) {
  Haystack haystack({"Die Miete beträgt 950 Euro."});
  std::string vectors;
  for (std::uint32_t i = 0; i < haystack.collection.passages(); ++i) {
    const bool is_rent = haystack.collection.text_of(i).find("Miete") != std::string_view::npos;
    vectors += i == 0 ? std::string(2, '\0') : as_vector(std::array{is_rent ? 0.9 : 0.1, 0.5});
  }
  EXPECT_EQ(haystack.chosen_for("rent").find("950"), std::string::npos);
  haystack.files[0].closeness = std::make_shared<const std::vector<float>>(
      closeness_of(vectors, as_vector(std::array{1.0, 0.0})));
  EXPECT_TRUE(haystack.chosen_for("rent").starts_with("Die Miete"));
}

TEST(Search, QuotesAGermanDateWhole) {
  EXPECT_EQ(Haystack({"Die Frist endet am 17. April 2027."}).quotes("Frist?", "April 2027").at(0),
            "Die Frist endet am 17. April 2027.");
}

}  // namespace
}  // namespace murmur::document
