#include "documents/pack.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace murmur::extract {
namespace {

using document::Document;

Document two_pages() {
  return document::index({.text = "Über\n\nOne page.\n\nAnother page.",
                          .pages = {0, 18},
                          .headings = {{0, 5}},
                          .has_lines = false,
                          .tables = {{{7, 10}, {11, 16}}},
                          .rows = {{7, 10}, {11, 16}},
                          .gaps = {"page 3 has no text"}});
}

TEST(Pack, ADocumentAndARefusalComeBackWhole) {
  const Document sent = two_pages();
  const auto back = unpack(pack(sent));
  ASSERT_TRUE(back && *back);
  EXPECT_EQ((*back)->source.text, sent.source.text);
  EXPECT_EQ((*back)->source.gaps, sent.source.gaps);
  EXPECT_EQ((*back)->postings, sent.postings);
  EXPECT_EQ(pack(*back), pack(sent));

  const auto refusal = unpack(pack(Error{"is huge", Error::Kind::TooLarge}));
  ASSERT_TRUE(refusal && !*refusal);
  EXPECT_EQ(refusal->error().message, "is huge");
  EXPECT_EQ(refusal->error().kind, Error::Kind::TooLarge);
}

TEST(Pack, RejectsTooFewAndTooManyBytes) {
  const std::string bytes = pack(two_pages());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(unpack(bytes.substr(0, size))) << size;
  }
  EXPECT_FALSE(unpack(bytes + "x"));
}

TEST(Pack, RejectsEachBrokenRule) {
  const std::vector<std::function<void(Document&)>> faults{
      [](Document& d) { d.source.text[8] = '\xFF'; },
      [](Document& d) { d.source.text[8] = '\x1b'; },
      [](Document& d) { d.source.pages[1] = 999; },
      [](Document& d) { d.source.pages[0] = 19; },
      [](Document& d) { d.source.headings[0].begin = 1; },
      [](Document& d) { d.source.tables[0].header.end = 6; },
      [](Document& d) { d.source.rows[1].begin = 8; },
      [](Document& d) { d.source.gaps[0] = "\x1b[2J"; },
      [](Document& d) { d.passages.back().span.end = 999; },
      [](Document& d) { d.passages.back().span.begin = 0; },
      [](Document& d) { d.passages[0].part = 9; },
      [](Document& d) { ++d.passages[0].terms; },
      [](Document& d) { ++d.parts.back().end; },
      [](Document& d) { d.parts.clear(); },
      [](Document& d) { ++d.tokens; },
      [](Document& d) { d.postings.back().passage = 99; },
      [](Document& d) { std::swap(d.postings.front(), d.postings.back()); }};
  for (std::size_t i = 0; i < faults.size(); ++i) {
    Document document = two_pages();
    faults[i](document);
    EXPECT_FALSE(unpack(pack(document))) << i;
  }
}

}  // namespace
}  // namespace murmur::extract
