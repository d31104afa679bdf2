#include "base/thought_tags.h"

#include <gtest/gtest.h>

namespace murmur {
namespace {

std::string thoughts_and_text(const std::string& written, std::size_t piece_bytes) {
  ThoughtTags tags;
  std::string thoughts;
  std::string text;
  for (std::size_t at = 0; at < written.size(); at += piece_bytes) {
    std::string piece = written.substr(at, piece_bytes);
    tags.apply(piece, thoughts);
    text += piece;
  }
  return thoughts + "|" + text + tags.rest();
}

TEST(ThoughtTags, AreFoundOnlyAtTheStartHoweverTheTextIsCut) {
  for (std::size_t bytes = 1; bytes < 40; ++bytes) {
    EXPECT_EQ(thoughts_and_text("\n<think>1 < 2</think>\n\nYes, 1.", bytes), "1 < 2|Yes, 1.");
    EXPECT_EQ(thoughts_and_text("<th> or <think>", bytes), "|<th> or <think>");
    EXPECT_EQ(thoughts_and_text("<", bytes), "|<");
  }
}

}  // namespace
}  // namespace murmur
