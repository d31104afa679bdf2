#include "cli/options/flat_toml.h"

#include <gtest/gtest.h>

namespace murmur::cli {
namespace {

using Values = std::vector<std::string>;

TEST(FlatToml, ReadsEveryKindOfValue) {
  const auto settings = parse_flat_toml(
      "# a node\n"
      "name = \"attic\"   # in the attic\n"
      "ctx = 8_192\r\n"
      "temperature=0.7\n"
      "json = true\n"
      "\"log-level\" = 'warn'\n");
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  ASSERT_EQ(settings->size(), 5U);
  EXPECT_EQ((*settings)[0].key, "name");
  EXPECT_EQ((*settings)[0].values, Values{"attic"});
  EXPECT_EQ((*settings)[1].values, Values{"8192"});
  EXPECT_EQ((*settings)[2].values, Values{"0.7"});
  EXPECT_EQ((*settings)[3].values, Values{"true"});
  EXPECT_EQ((*settings)[4].key, "log-level");
  EXPECT_EQ((*settings)[4].line, 6U);
}

TEST(FlatToml, AHashOrACommaWithinQuotesIsText) {
  const auto settings = parse_flat_toml("peer = \"http://attic:8411#tiny,q8\"\n");
  ASSERT_TRUE(settings.has_value());
  EXPECT_EQ(settings->at(0).values, Values{"http://attic:8411#tiny,q8"});
}

TEST(FlatToml, AnArrayMaySpanLinesWithCommentsAndATrailingComma) {
  const auto settings = parse_flat_toml("peer = [ 'a', # one\n  'b',\n]\nslots = 2\n");
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  EXPECT_EQ(settings->at(0).values, (Values{"a", "b"}));
  EXPECT_EQ(settings->at(1).line, 4U);
}

TEST(FlatToml, AnEmptyFileSetsNothing) {
  EXPECT_TRUE(parse_flat_toml("")->empty());
  EXPECT_TRUE(parse_flat_toml("\n  # nothing\n")->empty());
}

TEST(FlatToml, EscapesOfABasicStringAreRead) {
  EXPECT_EQ(parse_flat_toml(R"(name = "a\"b\\c")")->at(0).values, Values{R"(a"b\c)"});
  EXPECT_EQ(parse_flat_toml(R"(name = 'a\b')")->at(0).values, Values{R"(a\b)"});
}

TEST(FlatToml, ANumberKeepsItsCharacters) {
  const auto settings = parse_flat_toml("a = [127.0.0.1, .5, 007, 1.10, 18446744073709551615]");
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  EXPECT_EQ(settings->at(0).values,
            (Values{"127.0.0.1", ".5", "007", "1.10", "18446744073709551615"}));
}

TEST(FlatToml, ReadsUnicodeEscapesAndTextsOfSeveralLines) {
  const auto settings = parse_flat_toml("a = \"\"\"\n# 1.0 \"\\u00e9\"\"\"\"\nb = 2\n");
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  EXPECT_EQ(settings->at(0).values, Values{"# 1.0 \"é\""});
  EXPECT_EQ(settings->at(1).line, 3U);
}

TEST(FlatToml, CommentsAndTextsMayHaveControlCharacters) {
  const auto settings = parse_flat_toml("# \f\na = [\"\x1b'\", '\x1b\\\"']");
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  EXPECT_EQ(settings->at(0).values, (Values{"\x1b'", "\x1b\\\""}));
}

struct TomlMistake {
  const char* text;
  const char* message;
};
class FlatTomlMistakes : public testing::TestWithParam<TomlMistake> {};

TEST_P(FlatTomlMistakes, AreNamedWithTheirLine) {
  const auto settings = parse_flat_toml(GetParam().text);
  ASSERT_FALSE(settings.has_value());
  EXPECT_EQ(settings.error().message, GetParam().message);
}

INSTANTIATE_TEST_SUITE_P(
    All, FlatTomlMistakes,
    testing::Values(
        TomlMistake{"[serve]\n", "line 1: tables are not supported; write KEY = VALUE"},
        TomlMistake{"a = 1\n= 2\n",
                    "line 2: expected keys, tables, whitespace or comments, saw '='"},
        TomlMistake{"name\n", "line 1: expected '=', saw '\\n'"},
        TomlMistake{"name = attic\n", "line 1: write text in quotes: \"attic\""},
        TomlMistake{"name =\n", "line 1: a value is missing"},
        TomlMistake{"name = \"attic\n", "line 1: the text's closing quote is missing"},
        TomlMistake{"a.b = 1\n", "line 1: tables are not supported; write KEY = VALUE"},
        TomlMistake{"a = [[1]]\n", "line 1: a list must not contain a list"},
        TomlMistake{"a = 1\n\na = 2\n", "line 3: cannot redefine existing string 'a'"},
        TomlMistake{"a = [1 2]\n", "line 1: expected comma or closing ']', saw '\"'"},
        TomlMistake{"a = [1,\n", "line 1: a value is missing"},
        TomlMistake{"a = \"\\q\"",
                    "line 1: unknown escape sequence '\\q'; write a text with backslashes in "
                    "'single quotes'"},
        TomlMistake{
            "a\u00A0= 1",
            "line 1: there is a no-break space outside quotes; type an ordinary space instead"}));

}  // namespace
}  // namespace murmur::cli
