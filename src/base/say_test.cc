#include "base/say.h"

#include <gtest/gtest.h>

#include <set>

namespace murmur {
namespace {

bool is_snake_case(std::string_view name) {
  return name.find_first_not_of("0123456789_") == 0 &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos;
}

TEST(Say, FillsTheWordingAndKeepsItsValues) {
  const Sentence said = say("answers_agree", 3, std::size_t{4});
  EXPECT_EQ(said, "3 of 4 answers agree");
  ASSERT_NE(said.coded(), nullptr);
  EXPECT_EQ(said.coded()->wording->code, "answers_agree");
  EXPECT_EQ(std::get<std::uint64_t>(said.coded()->values.at(1)), 4U);
}

TEST(Say, AValueKeepsItsOwnCode) {
  const Sentence said = say("synthesis_failed", say("queue_full"));
  EXPECT_EQ(said, "the synthesis failed: the queue is full");
  EXPECT_EQ(std::get<Sentence>(said.coded()->values.at(0)).coded()->wording->code, "queue_full");
}

TEST(Say, BracesInAValueStayText) {
  EXPECT_EQ(say("member_said", "{answer}", "}{"), "{answer} said }{");
}

TEST(Say, JoinsLists) {
  const std::vector<Sentence> two{"a", "b"};
  EXPECT_EQ(say("no_synthesis", two), "no synthesis: a; b");
  EXPECT_EQ(say("pages_without_text", two, "c"), "pages a, b and c have no text");
}

TEST(Say, ASumIsOnlyText) {
  const Sentence sum = say("queue_full") + " again";
  EXPECT_EQ(sum, "the queue is full again");
  EXPECT_EQ(sum.coded(), nullptr);
}

TEST(Wordings, CodesAndTheNamesOfTheirValuesAreUnique) {
  std::set<std::string_view> codes;
  for (const Wording& wording : kWordings) {
    SCOPED_TRACE(wording.code);
    EXPECT_TRUE(is_snake_case(wording.code));
    EXPECT_TRUE(codes.insert(wording.code).second);
    const std::vector<std::string_view> names = value_names(wording);
    EXPECT_TRUE(std::ranges::all_of(names, is_snake_case));
    EXPECT_EQ(std::set(names.begin(), names.end()).size(), names.size());
    EXPECT_EQ(std::ranges::count(wording.english, '}'), std::ssize(names));
  }
}

}  // namespace
}  // namespace murmur
