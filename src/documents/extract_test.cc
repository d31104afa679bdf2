#include "documents/extract.h"

#include <unicode/unistr.h>

#include "documents/test_files.h"

namespace murmur::extract {
namespace {

using std::string_literals::operator""s;

std::string encoded(const std::string& text, const char* encoding) {
  const icu::UnicodeString wide = icu::UnicodeString::fromUTF8(text);
  std::string bytes(4 * text.size() + 8, '\0');
  const int size = wide.extract(0, wide.length(), bytes.data(),
                                static_cast<std::uint32_t>(bytes.size()), encoding);
  return bytes.substr(0, static_cast<std::size_t>(size));
}

std::string header_of(const std::string& table, std::string_view name = "a.csv") {
  const document::Source source = source_of_file(table, name);
  return source.tables.empty() ? "" : std::string(source.tables[0].header.in(source.text));
}

TEST(Extract, ReadsTextInTheUsualEncodings) {
  const std::string chinese =
      "每位员工每年有十六天年假。没有用完的年假可以留到下一年，但是不能超过五天。\n";
  const std::string russian = "Каждый сотрудник получает двадцать восемь дней отпуска в год.\n";
  const std::string german = "Für Übernachtungen zahlt die Firma höchstens 120 € – „pro Nacht“.\n";
  const std::vector<std::pair<std::string, const char*>> samples{
      {chinese, "gb18030"},
      {chinese, "UTF-16LE"},
      {chinese, "UTF-16BE"},
      {chinese, "UTF-32"},
      {"每位員工每年有十六天年假。沒有用完的年假可以留到下一年，但是不能超過五天。\n", "Big5"},
      {"社員は毎年二十日の休暇をとることができます。残りは翌年に繰り越されます。\n", "Shift_JIS"},
      {"社員は毎年二十日の休暇をとることができます。\n", "ISO-2022-JP"},
      {"모든 직원은 매년 십오 일의 휴가를 받습니다. 남은 휴가는 다음 해로 넘어갑니다.\n", "EUC-KR"},
      {russian, "windows-1251"},
      {russian, "KOI8-R"},
      {russian, "UTF-16LE"},
      {"Każdy pracownik może wziąć dwadzieścia sześć dni urlopu, a część przenieść na później.\n",
       "windows-1250"},
      {german, "windows-1252"},
      {german, "UTF-16"},
      {"Un café très sucré coûte 3 £.\n", "windows-1252"},
      {"Plain words.\n", "UTF-16BE"}};
  for (const auto& [text, encoding] : samples) {
    EXPECT_EQ(source_of_file(encoded(text, encoding), "a.txt").text, text) << encoding;
    EXPECT_EQ(source_of_file(encoded(text, encoding), "a.txt", "text/plain").text, text)
        << encoding;
  }
}

TEST(Extract, ADeclaredCharsetDecidesForShortTexts) {
  EXPECT_EQ(source_of_file("\xC4\xE0", "", "text/plain; charset=Windows-1251").text, "Да");
  EXPECT_EQ(source_of_file("Да", "", "text/plain; charset=windows-1251").text, "Да");
  EXPECT_EQ(source_of_file("<meta charset='gb2312'><p>\xC4\xE3\xBA\xC3", "a.html").text, "你好");
}

TEST(Extract, KeepsLineNumbersAndRemovesControlCharacters) {
  const auto source =
      source_of_file("\uFEFF\r\n\r\none\ttwo\r\x1b[31mred\x1b[0m\fnext\x07\r\r\nend");
  EXPECT_EQ(source.text, "\n\none\ttwo\nred next\nend");
  EXPECT_TRUE(source.has_lines);
}

TEST(Extract, NamesTheLineOfDamagedCharacters) {
  const auto source = source_of_file("Grüße aus Köln\nschön \xC3");
  EXPECT_EQ(source.text, "Grüße aus Köln\nschön \uFFFD");
  EXPECT_EQ(source.gaps, std::vector<Sentence>{"some characters are damaged, the first in line 2"});
}

TEST(Extract, PlainTextIsNeverTakenForAnotherFormat) {
  for (const char* text : {"<!DOCTYPE html><p>Why is <b>this</b> bold?", "%PDF-1.7 means what?",
                           "{\\rtf1 is this RTF?}"}) {
    EXPECT_EQ(source_of_file(text, "a.html", "text/plain").text, text);
  }
  EXPECT_EQ(source_of_file("one\0four\0six\0nine\0"s, "", "text/plain").text, "one four six nine ");
  const std::string page = "<!DOCTYPE html><p><?= $name ?>";
  EXPECT_EQ(source_of_file(page, "index.php").text, page);
}

TEST(Extract, TheContentDecidesBeforeTheName) {
  EXPECT_EQ(source_of_file("<!-- saved -->\n<HTML><p>Hello", "a.pdf").text, "Hello");
  EXPECT_EQ(source_of_file("GIF8 is how pictures begin", "a.gif").text,
            "GIF8 is how pictures begin");
  EXPECT_EQ(source_of_file("\x89PNG\r\n\x1a\n", "a.txt").scans, std::vector{1U});
  const std::string box_size = "\0\0\0\x18"s;
  EXPECT_TRUE(is_refused(box_size + "ftypheic", "JPEG or PNG", "a.heic"));
  EXPECT_TRUE(is_refused(box_size + "ftypisom", "a transcript", "a.mp4"));
  EXPECT_TRUE(is_refused("GIF89a\xFF", "is a picture", "a.txt"));
}

TEST(Extract, RefusesOtherFilesWithTheirCause) {
  EXPECT_TRUE(is_refused("", "is empty"));
  EXPECT_TRUE(is_refused("\uFEFF \r\n", "is empty"));
  EXPECT_TRUE(is_refused("\xD0\xCF\x11\xE0 ", "old format of Office"));
  EXPECT_TRUE(is_refused("\xD0\xCF\x11\xE0" + encoded("EncryptedPackage", "UTF-16LE"), "password"));
  EXPECT_TRUE(is_refused("{\\rtf1 Hello}", "Rich Text"));
  EXPECT_TRUE(is_refused("\x1F\x8B\x08\0"s, "unpack"));
  std::string noise;
  for (unsigned i = 0; i < 4000; ++i) { noise += static_cast<char>((i * i * 2654435761U) >> 24U); }
  EXPECT_TRUE(is_refused(noise, "binary data"));
}

TEST(Extract, RefusesTooManyTokens) {
  std::string text(4 * document::kTokensMax, 'a');
  EXPECT_TRUE(extract(text, {}));
  EXPECT_EQ(extract(text + "a", {}).error().kind, Error::Kind::TooLarge);
}

TEST(Extract, FindsHeadingsOfMarkdownOutsideCode) {
  const std::string text =
      "---\ntitle: x\n---\n# One #\n\n````sh\n# no\n```\n# no\n````\n#no\n\n    # no\n\n"
      "Two\n===\n\ntext\n\n---\n<!--\n# no\n-->\n### C#\n";
  const auto source = source_of_file(text, "notes.MD");
  EXPECT_EQ(source.text, text);
  EXPECT_EQ(headings_of(source), (Texts{"One", "Two", "C#"}));
  EXPECT_EQ(headings_of(source_of_file("# a comment\nx = 1\n", "a.py")), Texts{});
}

TEST(Extract, FindsTheHeaderOfATable) {
  EXPECT_EQ(header_of("name,age\r\nAda,36\r\n"), "name,age");
  EXPECT_EQ(header_of("sep=;\nStaff;;\n;;\nname;pay;town\nAda;1,5;Ely\n"), "name;pay;town");
  EXPECT_EQ(header_of("Staff list\n\n\"full\nname\"\tage\nAda\t36\n"), "\"full\nname\"\tage");
  EXPECT_EQ(header_of("town,2023,2024\nEly,5,6\n"), "town,2023,2024");
  EXPECT_EQ(header_of("Who,Pay,\nname,gross,net\nAda,5,4\n"), "Who,Pay,\nname,gross,net");
  EXPECT_EQ(header_of("Ada,36\nBob,41\n"), "");
  EXPECT_EQ(header_of("a,b,c\n1,2,3\n4,5,6\n7,8,9\n1,2,3\n", ""), "a,b,c");
  EXPECT_EQ(header_of("Well, yes, of course.\nNo.\n", ""), "");
}

TEST(Extract, ReadsWhatAWebPageShows) {
  const auto source = source_of_file(
      "<!doctype html><title>Tides</title><style>p{}</style><script>a='</p>no'</script>"
      "<h2>High\n <i>water</i></h2><p>Fish &amp; <b>chi</b>ps, 1 < 2<br>10<sup>3</sup> on the "
      "1<sup>st</sup><p hidden>no<div style='DISPLAY: none'><p>no</p></div><!-- no -->"
      "<ol start=3><li><p>three<li>four</ol><pre>a\n  b</pre>"
      "<table><tr><th colspan=2>Port<th>Time<tr><td><p>Ely<td><td>9:10</table>End");
  EXPECT_EQ(source.text,
            "Tides\n\nHigh water\n\nFish & chips, 1 < 2\n10^3 on the 1st\n\n3. three\n4. four\n\n"
            "a\n  b\n\nPort | 〃Port | Time\nEly | | 9:10\n\nEnd");
  EXPECT_EQ(headings_of(source), (Texts{"Tides", "High water"}));
  EXPECT_FALSE(source.has_lines);
  EXPECT_TRUE(is_refused("<html><script>fill()</script>", "web page without text"));
}

TEST(Extract, ReadsAPageWithoutEndTagsToItsEnd) {
  std::string page = "<html>";
  for (int i = 0; i < 2000; ++i) { page += "<div><font>"; }
  EXPECT_EQ(source_of_file(page + "deep</html><p>after").text, "deep\n\nafter");
}

TEST(Hint, SurvivesTheCommandLine) {
  const Hint hint = hint_of("a.csv", "Text/Plain; charset=\"KOI8-R\"");
  EXPECT_EQ(hint, (Hint{Hint::Format::Table, true, "koi8-r"}));
  EXPECT_EQ(hint_from_word(to_word(hint)), hint);
}

}  // namespace
}  // namespace murmur::extract
