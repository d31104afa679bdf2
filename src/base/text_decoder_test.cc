#include "base/text_decoder.h"

#include <gtest/gtest.h>

#include <array>
#include <vector>

#include "base/key_spelling.h"

namespace murmur {
namespace {

using namespace std::string_literals;

std::string decoded(std::string_view bytes, Alphabet alphabet = Alphabet::Unicode) {
  const auto text = decode_text(bytes, alphabet);
  return text ? *text : text.error().message.text();
}

std::vector<std::string> lines_so_far(TextDecoder& decoder) {
  std::vector<std::string> lines;
  while (const auto line = decoder.next_line()) {
    lines.push_back(*line ? **line : line->error().message.text());
  }
  return lines;
}

template <class Unit>
std::string bytes_of(std::basic_string_view<Unit> text, bool is_big_endian) {
  std::string bytes;
  for (const Unit unit : text) {
    for (std::size_t i = 0; i < sizeof unit; ++i) {
      bytes += static_cast<char>(unit >> (8 * (is_big_endian ? sizeof unit - 1 - i : i)));
    }
  }
  return bytes;
}

std::vector<std::string> unicode_spellings() {
  std::vector<std::string> all{"café 川 🙂\n\nend", "\uFEFFcafé 川 🙂\r\n\r\nend",
                               "café 川 🙂\r\rend", "café 川 🙂\r\r\n\n\uFEFFend"};
  for (const bool is_big_endian : {false, true}) {
    all.push_back(bytes_of<char16_t>(u"\uFEFFcafé 川 🙂\r\n\r\nend", is_big_endian));
    all.push_back(bytes_of<char16_t>(u"café 川 🙂\n\nend", is_big_endian));
    all.push_back(bytes_of<char32_t>(U"\uFEFFcafé 川 🙂\r\n\r\nend", is_big_endian));
  }
  return all;
}

TEST(TextDecoder, EveryEncodingAndLineEndGivesTheSameText) {
  for (const std::string& bytes : unicode_spellings()) {
    EXPECT_EQ(decoded(bytes), "café 川 🙂\n\nend");
  }
}

TEST(TextDecoder, BytesMayArriveOneByOne) {
  for (const std::string& bytes : unicode_spellings()) {
    TextDecoder decoder(100);
    for (const char byte : bytes) { decoder.add({&byte, 1}); }
    decoder.finish();
    EXPECT_EQ(lines_so_far(decoder), (std::vector{"café 川 🙂\n"s, "\n"s, "end"s}));
  }
}

TEST(TextDecoder, ALineDoesNotWaitForTheNextOne) {
  TextDecoder decoder(100);
  decoder.add("x\r");
  EXPECT_EQ(lines_so_far(decoder), std::vector{"x\n"s});
  decoder.add("\ny");
  EXPECT_TRUE(lines_so_far(decoder).empty());
}

TEST(TextDecoder, AnEmptyTextStaysEmpty) {
  for (const char* bytes : {"", "\xEF\xBB\xBF", "\xFF\xFE"}) { EXPECT_EQ(decoded(bytes), ""); }
}

TEST(TextDecoder, ReadsWindows1252) {
  EXPECT_EQ(decoded("Z\xFCrich: 5 \x80 \x96 \x93ok\x94\r\n"), "Zürich: 5 € – “ok”\n");
  EXPECT_EQ(decoded("\x97\x97\x97\x97\x97\x97"), "——————");
}

TEST(TextDecoder, Windows1252MayResembleUtf8ByChance) {
  EXPECT_EQ(decoded("\x84Gru\xDF\x93"), "„Gruß“");
  EXPECT_EQ(decoded("\x84Mit\nGru\xDF\x93"), "„Mit\nGruß“");
  EXPECT_EQ(decoded("\xAB\xA0th\xE9\xA0\xBB"), "«\u00A0thé\u00A0»");
}

TEST(TextDecoder, JoinedFilesKeepTheirEncodings) {
  EXPECT_EQ(decoded("th\xE9\nthé\n川川\n"), "thé\nthé\n川川\n");
}

TEST(TextDecoder, RefusesOtherCodePagesInsteadOfGuessing) {
  const std::string refusal = "line 2 is not in UTF-8, UTF-16 or Windows-1252; save it as UTF-8";
  EXPECT_EQ(decoded("a\n\xCF\xF0\xE8\xE2\xE5\xF2"), refusal) << "Windows-1251";
  EXPECT_EQ(decoded("a\n\x82\xB1\x82\xF1\x82\xC9\x82\xBF\x82\xCD"), refusal) << "Shift JIS";
  EXPECT_EQ(decoded("a\nf\x81r"), refusal) << "code page 850";
}

TEST(TextDecoder, RefusesDamagedUnicode) {
  for (const std::string& bytes :
       {"Grüße \xC3"s, "\uFEFFth\xE9"s, "\xFF\xFEx\0y"s, "\xFF\xFE\x3D\xD8x\0"s}) {
    EXPECT_TRUE(decoded(bytes).starts_with("line 1 is damaged")) << decoded(bytes);
  }
}

TEST(TextDecoder, RefusesBinaryDataButNotColourCodes) {
  EXPECT_TRUE(decoded("PK\x03\x04\x14\0"s).starts_with("line 1 is binary data"));
  EXPECT_TRUE(decoded("a\0b\n"s).starts_with("line 1 is binary data"));
  EXPECT_TRUE(decoded("a\n\x1F\x8B\x08").starts_with("line 2 is binary data"));
  EXPECT_EQ(decoded("\x1B[31mred\x07"), "\x1B[31mred\x07");
}

TEST(TextDecoder, GoesOnAfterALineThatItRefuses) {
  TextDecoder decoder(4);
  decoder.add("too long");
  EXPECT_EQ(lines_so_far(decoder), std::vector{"line 1 is over the limit of 4 bytes"s});
  decoder.add(" by far\nfits\n");
  EXPECT_EQ(lines_so_far(decoder), std::vector{"fits\n"s});
}

TEST(TextDecoder, CommentsBesideAsciiMayHaveAnyEncoding) {
  EXPECT_EQ(decoded("# \xCF\xF0\xE8\xE2\xE5\xF2\rkey", Alphabet::Ascii), "# ??????\nkey");
}

TEST(KeySpelling, OnlyCapitalsSpacesAndUnderscoresMayDiffer) {
  EXPECT_TRUE(is_same_key(" Fan_Out ", "fan-out"));
  EXPECT_FALSE(is_same_key("fanout", "fan-out"));
  EXPECT_FALSE(is_same_key("answers", "answer"));
}

}  // namespace
}  // namespace murmur
