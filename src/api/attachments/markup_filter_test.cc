#include "api/attachments/markup_filter.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

/// Filters a text whole, and expects the same if it comes character by character.
std::string disarmed(std::string_view text) {
  MarkupFilter at_once;
  std::string whole = at_once.add(text);
  whole += at_once.finish();
  MarkupFilter slowly;
  std::string joined;
  for (std::size_t i = 0; i < text.size(); ++i) { joined += slowly.add(text.substr(i, 1)); }
  EXPECT_EQ(joined + slowly.finish(), whole);
  return whole;
}

TEST(MarkupFilter, ImagesLinksAndTagsLoseTheirEffect) {
  EXPECT_EQ(disarmed("![a](u) [b](u) <img src=u></p><!-- <http://u>"),
            "! [a] (u) [b] (u) < img src=u>< /p>< !-- < http://u>");
  EXPECT_EQ(disarmed("[a][x]\n\n> [x]: u\n[y\\]\nz]: u"), "[a][x]\n\n> [x] : u\n[y\\]\nz] : u");
}

TEST(MarkupFilter, OrdinaryTextAndCodePassUnchanged) {
  for (const std::string_view text :
       {"**Bold**, 1 < 2, see [1]: yes!\n\n  - a ~ b\n", "Use `a[i](x)` or ``<b>`c``.",
        "```html\n<img src=u>\n~~~\n```\nok", "~~~~\n```\n<b>\n~~~~"}) {
    EXPECT_EQ(disarmed(text), text);
  }
}

TEST(MarkupFilter, NothingHidesBehindWhatOnlyLooksLikeCode) {
  EXPECT_EQ(disarmed("`a\n<b> b` c"), "\\`a\n< b> b\\` c");
  EXPECT_EQ(disarmed("a \\` <b> `"), "a \\` < b> \\`");
  EXPECT_EQ(disarmed("| `a | <b> ` |"), "| \\`a | < b> \\` |");
  EXPECT_EQ(disarmed("``` a`\n<b>"), "\\`\\`\\` a\\`\n< b>");
  EXPECT_EQ(disarmed("- a\n  ```\n<b>\n  ```\r\n<b>"), "- a\n```\n<b>\n```\r\n< b>");
}

TEST(MarkupFilter, ADistrustedSpanCannotPairWithTheNext) {
  const std::string next = " `![x](http://e.example/p)`";
  for (const std::string before : {"http://a.example/", "(WWW.a.example/", "<1", "[a"}) {
    EXPECT_TRUE(disarmed(before + "`x y`]" + next).starts_with(before + R"(\`x y\`] )")) << before;
  }
  EXPECT_EQ(disarmed("| `a|b`" + next + " |"), R"(| \`a|b\`)" + next + " |");
  EXPECT_EQ(disarmed(R"(``a\\|`b\``)" + next), R"(\`\`a\\|\`b\`\`)" + next);
}

TEST(MarkupFilter, ASpanNeedsNoSpaceBeforeIt) {
  for (const std::string_view text : {"使用`vector<int>`保存", "**`List<T>`**", "`<a>`/`<b>`",
                                      "http://a.example `<b>`", R"(|`<a>\|<b>`|)"}) {
    EXPECT_EQ(disarmed(text), text);
  }
}

TEST(MarkupFilter, AnOpenFenceIsClosedAtTheEnd) { EXPECT_EQ(disarmed("```\na"), "```\na\n```"); }

TEST(MarkupFilter, ItHoldsBackOnlyWhatMayBeCode) {
  MarkupFilter filter;
  EXPECT_EQ(filter.add("See [a] `b"), "See [a] ");
  EXPECT_EQ(filter.add("` c `"), "`b` c ");
  EXPECT_GT(filter.add(std::string(5000, 'x')).size(), 5000U);
}

TEST(MarkupFilter, AQuotationBecomesOneLineWithoutMarkup) {
  EXPECT_EQ(escaped_markup("![a](u)\n# <b> `c` _d_ my_file R & D &lt;"),
            "!\\[a\\]\\(u) # &lt;b> \\`c\\` \\_d\\_ my_file R & D \\&lt;");
}

}  // namespace
}  // namespace murmur::openai
