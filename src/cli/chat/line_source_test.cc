#include "cli/chat/line_source.h"

#include <gtest/gtest.h>

#include <vector>

namespace murmur::cli {
namespace {

using Kind = TypedLine::Kind;

class FixedLines final : public LineSource {
 public:
  explicit FixedLines(std::vector<TypedLine> lines) : lines_(std::move(lines)) {}
  TypedLine next(bool goes_on) override {
    went_on.push_back(goes_on);
    return next_ < lines_.size() ? lines_[next_++] : TypedLine{Kind::End, ""};
  }
  std::vector<bool> went_on;

 private:
  std::vector<TypedLine> lines_;
  std::size_t next_ = 0;
};

TEST(LineSource, ALineIsAnInput) {
  FixedLines lines({{Kind::Text, "one"}, {Kind::Text, ""}});
  EXPECT_EQ(next_input(lines).text, "one");
  EXPECT_EQ(next_input(lines).text, "");
  EXPECT_EQ(next_input(lines).kind, Kind::End);
}

TEST(LineSource, ABackslashAtTheEndContinuesTheLine) {
  FixedLines lines(
      {{Kind::Text, "one\\"}, {Kind::Text, "two\\"}, {Kind::Text, "three"}, {Kind::Text, "four"}});
  EXPECT_EQ(next_input(lines).text, "one\ntwo\nthree");
  EXPECT_EQ(next_input(lines).text, "four");
  EXPECT_EQ(lines.went_on, (std::vector{false, true, true, false}));
}

TEST(LineSource, LinesBetweenTripleQuotesAreOneInput) {
  FixedLines lines(
      {{Kind::Text, R"("""one\)"}, {Kind::Text, R"(two""")"}, {Kind::Text, R"("""three""")"}});
  EXPECT_EQ(next_input(lines).text, "one\\\ntwo");
  EXPECT_EQ(next_input(lines).text, "three");
}

TEST(LineSource, AContinuedLineMayEndWithTheInput) {
  FixedLines lines({{Kind::Text, "one\\"}});
  const TypedLine input = next_input(lines);
  EXPECT_EQ(input.kind, Kind::Text);
  EXPECT_EQ(input.text, "one\n");
  EXPECT_EQ(next_input(lines).kind, Kind::End);
}

TEST(LineSource, AnInterruptDropsTheWholeInput) {
  FixedLines lines({{Kind::Text, "one\\"}, {Kind::Interrupt, ""}});
  const TypedLine input = next_input(lines);
  EXPECT_EQ(input.kind, Kind::Interrupt);
  EXPECT_EQ(input.text, "one\n");  // not empty: something was cleared
}

}  // namespace
}  // namespace murmur::cli
