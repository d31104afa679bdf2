#include "answers/language/document.h"

#include <gtest/gtest.h>

#include "answers/language/document_test_support.h"
#include "base/text.h"

namespace murmur::document {
namespace {

std::string without_blanks(std::string text) {
  std::erase_if(text, [](char it) { return it == ' ' || it == '\n'; });
  return text;
}

TEST(Index, LosesNothingAndKeepsPassagesShort) {
  std::string unbroken;
  for (int i = 0; i < 100'000; ++i) { unbroken += "é"; }
  for (const std::string& text : {test::filler(900), unbroken + unbroken, std::string("x")}) {
    const Document document = index({text});
    std::string joined;
    for (const Passage& passage : document.passages) {
      EXPECT_LE(passage.span.in(text).size(), 1200U);
      EXPECT_TRUE(is_valid_utf8(passage.span.in(text)));
      joined += passage.span.in(text);
    }
    EXPECT_TRUE(without_blanks(joined) == without_blanks(text));
    EXPECT_EQ(document.parts.back().end, document.passages.size());
  }
  EXPECT_TRUE(index({" \n\n"}).passages.empty());
}

TEST(Index, BeginsAPassageAtEachPageAndHeading) {
  const std::string text = "One. Two.\n## Fees\nThree.";
  const Document document = index({.text = text, .pages = {0, 5}, .headings = {{13, 17}}});
  ASSERT_EQ(document.passages.size(), 3U);
  EXPECT_EQ(document.passages[2].span.in(text), "## Fees\nThree.");
  const Place place = place_of(document.source, 18);
  EXPECT_EQ(place.page, 2U);
  EXPECT_EQ(place.line, 3U);
  EXPECT_EQ(place.heading, "Fees");
  EXPECT_EQ(place_of(document.source, 0).heading, "");
}

TEST(Collection, NumbersThroughAllFiles) {
  const std::vector files{test::named("a", {test::filler(5)}), test::named("b", {"Last."})};
  const Collection collection(files);
  ASSERT_EQ(collection.passages(), 6U);
  EXPECT_EQ(collection.file_of(5), 1U);
  EXPECT_EQ(collection.part_of(5), collection.parts() - 1);
  EXPECT_EQ(collection.text_of(collection.passages_of_part(collection.parts() - 1)), "Last.");
}

}  // namespace
}  // namespace murmur::document
