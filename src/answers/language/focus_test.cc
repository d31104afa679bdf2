#include "answers/language/focus.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

#include "answers/language/search.h"
#include "answers/language/tally.h"
#include "answers/language/words.h"

namespace murmur::document {
namespace {

Named named(std::string name, Source source) {
  return {std::move(name), std::make_shared<const Document>(index(std::move(source)))};
}

/// Each heading begins a page.
Named handbook() {
  Source source;
  for (const auto& [heading, level] : {std::pair{"1 Rent", 1}, {"1.1 Deposit", 2}, {"2 Pets", 1}}) {
    const auto begin = static_cast<std::uint32_t>(source.text.size());
    source.text += heading;
    source.pages.push_back(begin);
    source.headings.push_back({begin, static_cast<std::uint32_t>(source.text.size())});
    source.levels.push_back(static_cast<std::uint8_t>(level));
    source.text += "\n\nText.\n\n";
  }
  return named("handbook.pdf", std::move(source));
}

/// Returns the pages that are left of the handbook, and "n" for the other file.
std::string left_for(std::string_view question) {
  const Focus focus = focus_on({handbook(), named("notes.txt", {"Notes."})}, question);
  std::string left;
  for (const Named& file : focus.files) {
    for (const Passage& passage : file.document->passages) {
      const std::uint32_t page = place_of(file.document->source, passage.span.begin).page;
      left += page == 0 ? "n" : std::to_string(page);
    }
  }
  EXPECT_EQ(left == "123n", focus.notes.empty() || focus.notes[0].starts_with("No file"))
      << question;
  return left;
}

TEST(Focus, KeepsThePagesThatAQuestionNames) {
  EXPECT_EQ(left_for("What does page 2 say?"), "2");
  EXPECT_EQ(left_for("Was steht auf den Seiten 1 und 3?"), "13");
  EXPECT_EQ(left_for("Summarise pp. 2–9."), "23");
  EXPECT_EQ(left_for("第二页说了什么？"), "2");
  EXPECT_EQ(left_for("Что на странице 3?"), "3");
}

TEST(Focus, KeepsASectionWithThoseBelowItOrAFile) {
  EXPECT_EQ(left_for("Explain chapter 1."), "12");
  EXPECT_EQ(left_for("What is in section 1.1?"), "2");
  EXPECT_EQ(left_for("Summarise the section “Pets”"), "3");
  EXPECT_EQ(left_for("What is in Notes.txt?"), "n");
}

TEST(Focus, KeepsAllIfAQuestionOnlyHasSuchWords) {
  for (const char* question :
       {"What is the rent?", "Is it up 2 percent?", "写2页总结", "1ページにまとめて",
        "Fit it on one page. 2 bullets.", "Which page has pets?", "What does page 40 say?",
        "And chapter 7?", "Is P2 in stock?"}) {
    EXPECT_EQ(left_for(question), "123n") << question;
  }
  EXPECT_EQ(without_places("Top 5 of page 17"), "top 5 of page   ");
}

TEST(Search, AFileThatCameWithTheQuestionIsReadFirst) {
  std::vector<Named> files{named("old", {"The lease ends in May."}),
                           named("new", {"Heat the oven."})};
  const auto best = [&] { return search(Collection(files), Query().add("lease"), 1)[0].passage; };
  EXPECT_EQ(best(), 0U);
  files[1].is_new = true;
  EXPECT_EQ(best(), 1U);
}

TEST(Words, KoreanWordsMatchWithAnyParticle) {
  for (const auto& [asked, written] :
       {std::pair{"열쇠는", "열쇠를"}, {"집이", "집은"}, {"API", "API를"}}) {
    const std::vector<Term> terms = terms_in(written);
    EXPECT_EQ(std::ranges::count(terms, terms_in(asked)[0]), 1) << asked;
  }
}

TEST(Mentions, SignsBelongToAPhrase) {
  const std::vector<Named> files{
      named("a", {"C++ or C, and C#. C++17 costs $5, or 5 € at -5 degrees."})};
  const Collection collection(files);
  for (const auto& [phrase, times] : {std::pair{"C++", 2U},
                                      {"c", 1U},
                                      {"C#", 1U},
                                      {"$5", 1U},
                                      {"5", 3U},
                                      {"-5", 1U},
                                      {"€", 1U}}) {
    Mentions mentions(phrase);
    mentions.add(collection, 0);
    EXPECT_EQ(mentions.count(), times) << phrase;
  }
}

}  // namespace
}  // namespace murmur::document
