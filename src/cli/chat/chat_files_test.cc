#include "cli/chat/chat_files.h"

#include <gtest/gtest.h>

namespace murmur::cli {
namespace {

TEST(SplitPaths, TakesQuotesBackslashesAndTheHomeFolder) {
  EXPECT_EQ(*split_paths(R"("a b.pdf"  c\ d 'e\f' ~/g ~ h~)", "/h"),
            (std::vector<std::string>{"a b.pdf", "c d", "e\\f", "/h/g", "/h", "h~"}));
}

TEST(SplitPaths, RefusesAnOpenQuoteAndAnEmptyPath) {
  EXPECT_EQ(split_paths("\"a b", "").error().message, "the closing \" is missing");
  EXPECT_EQ(split_paths("''", "").error().message, "the path is empty");
}

}  // namespace
}  // namespace murmur::cli
