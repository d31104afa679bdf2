#include "answers/language/markup.h"

#include <gtest/gtest.h>

#include "base/text.h"

namespace murmur::document {
namespace {

std::string prose_of(std::string text, const char* name = "a.md") {
  const std::string roles = roles_of_bytes(text, name);
  for (std::size_t i = 0; i < text.size(); ++i) { text[i] = roles[i] == kProse ? text[i] : ' '; }
  return folded(text);
}

TEST(Markup, FindsTheProseOfSiteGenerators) {
  EXPECT_EQ(prose_of("+++\ndraft = true\n+++\nHello"), "Hello");
  EXPECT_EQ(prose_of(":::tip Be early\nGo now\n:::\n::: warning\nHot\n:::"), "Be early Go now Hot");
  EXPECT_EQ(prose_of("!!! note \"Mind\"\n\n    One\n\n    ```\n    ls\n    ```\n    Two"),
            "Mind One Two");
  EXPECT_EQ(prose_of("One\n```\nTwo", "a.txt"), "One Two");
}

TEST(Markup, LeavesCodeAndPlainTextAlone) {
  EXPECT_EQ(prose_of("One\n\n    ls\n\n```\n!!! note\n    ls\n```"), "One");
  EXPECT_EQ(prose_of("One\n```\nls\n```\n!!! Stop", "a.txt"), "One !!! Stop");
}

}  // namespace
}  // namespace murmur::document
