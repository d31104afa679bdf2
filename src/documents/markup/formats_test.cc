#include "documents/markup/formats.h"

#include <tuple>

#include "documents/markup/number_format.h"
#include "documents/test_files.h"

namespace murmur::extract {
namespace {

std::string page_text(const std::string& body) { return source_of_file(body, "a.html").text; }

std::string header_above(const document::Source& source, std::string_view cell) {
  const auto at = static_cast<std::uint32_t>(source.text.find(cell));
  const document::Table* const table = document::table_at(source, at);
  return table == nullptr ? "" : std::string(table->header.in(source.text));
}

TEST(Html, KeepsNumbersApartThatABrowserShowsApart) {
  EXPECT_EQ(page_text("<del>$49</del><span>39</span>"), "[struck out: $49] 39");
  EXPECT_EQ(page_text("<style>.old > .sum{text-decoration:line-through}</style>"
                      "<i class=old><b class='x sum'>9</b></i><b class=sum>8</b>"),
            "[struck out: 9] 8");
  EXPECT_EQ(page_text("250<a href=#n>3</a> <b style='display:flex'><i>1</i><i>2</i></b>"),
            "250 3 1 2");
  EXPECT_EQ(page_text("2<sup>n+1</sup> e<sup>kt</sup> 4<sup>th</sup> 1<sup>1</sup>/<sub>2</sub>"),
            "2^(n+1) e^kt 4th 1 1/2");
  EXPECT_EQ(page_text("<table><tr><th>A<th>B<tr><td>a<td hidden>7<td>1</table>"), "A | B\na | 1");
  EXPECT_EQ(page_text("<span class=whole>12</span><span class=cents>99</span>"), "12 99");
  EXPECT_EQ(page_text("<style>.up{font-size:.6em;position:relative;top:-.3em}</style>"
                      "<span>10</span><span class=up>3</span>"),
            "10^3");
  EXPECT_EQ(
      page_text("9&#150;17 &check; 10<sup>3</sup>4 m<sup>2</sup> 101<sub>2</sub> H<sub>2</sub>O"),
      "9–17 ✓ 10^3 4 m^2 101_2 H2O");
  EXPECT_EQ(
      page_text(
          "2<math><mfrac><mn>1</mn><mrow><mi>a</mi><mo>+</mo><mn>3</mn></mrow></mfrac></math>5"),
      "2 1/(a+3) 5");
}

TEST(Html, FollowsTheStandardForListsAndOpenElements) {
  EXPECT_EQ(page_text("<p hidden>no<section>yes</section>"), "yes");
  EXPECT_EQ(page_text("<ol type=a><li>x<li value=7>y</ol><ol reversed><li>p<li>q</ol>"),
            "a. x\ng. y\n\n2. p\n1. q");
  const document::Source source = source_of_file("4<img src=a.png>2<img alt=''>", "a.html");
  EXPECT_EQ(source.text, "4 2");
  EXPECT_EQ(source.gaps, std::vector<Sentence>{"a picture or embedded object is not read"});
}

TEST(Html, CellsKeepTheirColumnsBesideMergedOnes) {
  const document::Source source = source_of_file(
      "<table><tr><th rowspan=2>Day<th colspan=2>Money<tr><th>In<th>Out"
      "<tr><td rowspan=2>May<td>9<td><tr><td><td>a|b</table>",
      "a.html");
  EXPECT_EQ(source.text, "Day | Money | 〃Money\n〃Day | In | Out\nMay | 9 |\n〃May | | a\\|b");
  EXPECT_EQ(header_above(source, "a\\|b"), "Day | Money | 〃Money\n〃Day | In | Out");
}

TEST(Html, ATableThatLaysOutAPageKeepsItsParagraphs) {
  const std::string prose(400, 'x');
  EXPECT_EQ(page_text("<table><tr><td>Menu<td><h1>Title</h1><p>" + prose + "</table>"),
            "Menu\n\nTitle\n\n" + prose);
}

TEST(NumberFormat, ShowsWhatTheCellShows) {
  const std::vector<std::tuple<double, const char*, const char*>> cases{
      {0.1 + 0.2, "General", "0.3"},
      {1234567.891, "#,##0.00", "1,234,567.89"},
      {2.675, "0.00", "2.68"},
      {0.5, "#.##", ".5"},
      {0, "0.0", "0.0"},
      {0, "#,##0", "0"},
      {0.075, "0.0%", "7.5%"},
      {1067, "00000", "01067"},
      {5551234, "000-0000", "555-1234"},
      {-12.5, "#,##0.00 [$€-407]", "-12.50 €"},
      {-7, "0;(0)", "(7)"},
      {-7, "0;[Red]0", "-7"},
      {0, "0;-0;\"nil\"", "nil"},
      {1500000, "0.0,,\" M\"", "1.5 M"},
      {12345, "0.00E+00", "1.23E+04"},
      {2.5, "# ?/?", "2 1/2"},
      {250, "[>=1000]0,\"k\";0", "250"},
      {45352, "yyyy-mm-dd", "2024-03-01"},
      {45352, "[$-407]d. mmmm yyyy", "1. März 2024"},
      {45352, "yyyy\"年\"m\"月\"d\"日\"", "2024年3月1日"},
      {45352.75, "ddd h:mm AM/PM", "Fri 6:00 PM"},
      {1.5, "[h]:mm:ss", "36:00:00"},
      {1234.5, "#,##0.00 CHF", "1,234.50 CHF"},
      {1234.5, "Standard", "1234.5"},
      {1234.5, "G/通用格式", "1234.5"},
      {-7, "0 \"T-EUR\";[Red]0 \"T-EUR\"", "-7 T-EUR"},
      {2.5, "# ?/16 \"in\"", "2 8/16 in"},
      {45352, "[$-411]ggge\"年\"m\"月\"d\"日\"", "2024-03-01"},
      {45352, "yyyy-mm-ddThh:mm", "2024-03-01T00:00"},
      {45352, "[$-F800]mmmm d", "March 1"},
      {59, "d/m/yy", "28/2/00"}};
  for (const auto& [value, format, shown] : cases) {
    EXPECT_EQ(shown_number(value, format, false), shown) << format;
  }
  EXPECT_EQ(shown_number(1, built_in_format(14), true), "1904-01-02");
}

constexpr const char* kLinkSpace = " xmlns:r='http://x/relationships'";

std::string links_to(const std::vector<std::pair<std::string, std::string>>& types_and_targets) {
  std::string links = "<Relationships>";
  for (const auto& [type, target] : types_and_targets) {
    links += "<Relationship Id='" + target + "' Type='x/" + type + "' Target='" + target + "'/>";
  }
  return links + "</Relationships>";
}

std::string workbook(const std::string& more_sheets = "") {
  return zip_of(
      {{"xl/workbook.xml", std::string("<workbook") + kLinkSpace +
                               "><sheets><sheet name='R&amp;D' r:id='a.xml'/>"
                               "<sheet name='Old' state='hidden' r:id='a.xml'/>" +
                               more_sheets + "</sheets></workbook>"},
       {"xl/_rels/workbook.xml.rels", links_to({{"worksheet", "a.xml"}})},
       {"xl/sharedStrings.xml",
        "<sst><si><t>Day</t></si><si><r><t>Out</t></r><rPh><t>x</t></rPh></si></sst>"},
       {"xl/styles.xml",
        "<styleSheet><cellXfs><xf/><xf numFmtId='14'/><xf numFmtId='4'/></cellXfs></styleSheet>"},
       {"xl/a.xml",
        "<worksheet><sheetData><row r='1'><c r='A1' t='s'><v>0</v></c><c r='B1' t='s'><v>1</v></c>"
        "<c t='inlineStr'><is><t>In</t></is></c></row>"
        "<row r='2'><c r='A2' s='1'><v>45352</v></c><c r='C2' s='2'><v>1200</v></c></row>"
        "<row r='3'><c r='B3'><v>7</v></c><c r='C3'><f>1+1</f></c></row></sheetData>"
        "<mergeCells><mergeCell ref='A2:A3'/></mergeCells></worksheet>"}});
}

TEST(Xlsx, ReadsCellsAsTheyAreShownAndNamesWhatItLeavesOut) {
  const document::Source source = source_of_file(workbook());
  EXPECT_EQ(source.text, "R&D\n\nDay | Out | In\n2024-03-01 | | 1,200.00\n〃2024-03-01 | 7 |");
  EXPECT_EQ(header_above(source, "| 7"), "Day | Out | In");
  ASSERT_EQ(source.gaps.size(), 2U);
  EXPECT_EQ(source.gaps[0], "the hidden sheet Old is not read");
  EXPECT_TRUE(source.gaps[1].starts_with("formulas without a stored result are empty: 1"));
}

TEST(Xlsx, GivesABatchOneSheet) {
  const auto sheet = [](const std::string& bytes, const std::string& name) {
    const auto csv = extract(bytes, {Hint::Format::Sheet, false, name});
    return csv ? csv->text : csv.error().message.text();
  };
  const std::string csv = "Day,Out,In\n2024-03-01,,\"1,200.00\"\n2024-03-01,7,\n";
  EXPECT_EQ(sheet(workbook(), ""), csv);
  const std::string two = workbook("<sheet name='Two' r:id='a.xml'/>");
  EXPECT_EQ(sheet(two, "two"), csv);
  EXPECT_EQ(sheet(two, ""), "has several sheets; choose one with --sheet: R&D, Two");
  EXPECT_TRUE(sheet(two, "Six").starts_with("has no sheet of that name"));
  EXPECT_TRUE(is_refused(workbook("<sheet name='Lost' r:id='b.xml'/>"), "damaged"));
}

TEST(Pptx, ReadsSlidesInTheirOrderWithChartsAndNotes) {
  const auto shape = [](const std::string& role, const std::string& runs) {
    return "<sp><nvSpPr><ph type='" + role + "'/></nvSpPr><txBody><p>" + runs +
           "</p></txBody></sp>";
  };
  const std::string root = std::string("<root") + kLinkSpace + ">";
  const document::Source source = source_of_file(zip_of(
      {{"ppt/presentation.xml",
        root +
            "<sldIdLst><sldId id='1' r:id='2.xml'/><sldId id='2' r:id='1.xml'/></sldIdLst></root>"},
       {"ppt/_rels/presentation.xml.rels", links_to({{"slide", "1.xml"}, {"slide", "2.xml"}})},
       {"ppt/2.xml", root +
                         shape("body", "<r><t>10</t></r><r><rPr baseline='30000'/><t>3</t></r>") +
                         shape("title", "<r><t>Trip</t></r>") + "</root>"},
       {"ppt/1.xml", root + "<chart r:id='c.xml'/></root>"},
       {"ppt/_rels/1.xml.rels", links_to({{"chart", "c.xml"}, {"notesSlide", "n.xml"}})},
       {"ppt/c.xml",
        "<c><ser><tx><v>Cost</v></tx><cat><pt idx='0'><v>May</v></pt></cat>"
        "<val><numCache><pt idx='0'><v>4.5</v></pt></numCache></val></ser></c>"},
       {"ppt/n.xml", root + shape("body", "<r><t>Smile.</t></r>") + "</root>"}}));
  EXPECT_EQ(source.text, "Trip\n\n10^3\n\nChart:\n\n| Cost\nMay | 4.5\n\nSpeaker's notes: Smile.");
  EXPECT_EQ(source.pages, (std::vector<std::uint32_t>{0, 12}));
}

TEST(OpenDocument, ReadsATextWithItsStylesListsAndNotes) {
  const document::Source source = source_of_file(zip_of(
      {{"content.xml",
        "<d><style name='S'><text-properties text-line-through-style='solid'/></style>"
        "<list-style name='L'><level level='1' num-format='a' num-suffix=')'/></list-style><text>"
        "<tracked-changes><p>deleted</p></tracked-changes><h outline-level='1'>Rent</h>"
        "<p><span "
        "style-name='S'>900</span>950<note><note-citation>1</note-citation><note-body><p>Net.</p></"
        "note-body></note></p>"
        "<list "
        "style-name='L'><list-item><p>x</p></list-item><list-item><p>y</p></list-item></list></"
        "text></d>"}}));
  EXPECT_EQ(source.text, "Rent\n\n[struck out: 900] 950[1]\n\n[1] Net.\n\na) x\nb) y");
  EXPECT_EQ(headings_of(source), Texts{"Rent"});
}

TEST(OpenDocument, RepeatsCellsButNotTheEmptyRestOfASheet) {
  const auto sheet = [](const std::string& rows) {
    return zip_of({{"content.xml",
                    "<d><spreadsheet><table name='S'>" + rows + "</table></spreadsheet></d>"}});
  };
  EXPECT_EQ(
      source_of_file(
          sheet(
              "<table-row><table-cell number-columns-repeated='3'><p>N</p></table-cell></table-row>"
              "<table-row><table-cell number-columns-repeated='2'/><table-cell value='0.5'><p>50 "
              "%</p></table-cell></table-row>"
              "<table-row number-rows-repeated='1048000'><table-cell "
              "number-columns-repeated='16384'/></table-row>"))
          .text,
      "S\n\nN | N | N\n| | 50 %");
  EXPECT_TRUE(
      is_refused(sheet("<table-row number-rows-repeated='1048000'><table-cell "
                       "number-columns-repeated='16384'><p>xxxxxxxx</p></table-cell></table-row>"),
                 "tokens"));
}

TEST(Epub, ReadsChaptersInTheOrderOfTheSpine) {
  const document::Source source = source_of_file(
      zip_of({{"META-INF/container.xml", "<c><rootfile full-path='b/book.opf'/></c>"},
              {"b/book.opf",
               "<p><item id='1' href='a%20b.html'/><item id='2' href='../z.html'/>"
               "<itemref idref='2'/><itemref idref='1'/></p>"},
              {"z.html", "<html><head><title/></head><body><p>First&nbsp;one.</p></body></html>"},
              {"b/a b.html", "<html><body><del/><p>Second.</p></body></html>"}}));
  EXPECT_EQ(source.text, "First one.\n\nSecond.");
}

TEST(Mail, KeepsTextThatOnlyLooksEncodedOrHasAnEmptyRicherForm) {
  const document::Source source = source_of_file(
      "Subject: is x=?5 EUR\nContent-Type: multipart/alternative; boundary=b\n\n"
      "--b\n\nPay 500.\n--b\nContent-Type: text/html\n\n<p></p>\n--b--\n",
      "a.eml");
  EXPECT_EQ(source.text, "is x=?5 EUR\n\nPay 500.");
}

TEST(Mail, KeepsAnInvitationAndAFoldedJapaneseSubject) {
  const std::string word = "=?ISO-2022-JP?B?GyRCJCIbKEI=?=";
  const document::Source source = source_of_file(
      "Subject: " + word + "\n " + word +
          "\nContent-Type: multipart/alternative; boundary=b\n\n"
          "--b\n\nCome.\n--b\nContent-Type: text/calendar\n\nLOCATION:Attic\n--b--\n",
      "a.eml");
  EXPECT_EQ(source.text, "ああ\n\nCome.\n\nAttachment (text/calendar)\n\nLOCATION:Attic");
}

TEST(Mail, DecodesItsBodyAndReadsOrNamesEachAttachment) {
  const document::Source source = source_of_file(
      "From: =?utf-8?Q?J=C3=BCrgen_K?= <j@example.org>\r\nSubject: =?utf-8?B?5L2g?=\r\n "
      "=?utf-8?B?5aW9?=\r\n"
      "MIME-Version: 1.0\r\nContent-Type: multipart/mixed;\r\n boundary=\"b\"\r\n\r\npreamble\r\n"
      "--b\r\nContent-Type: multipart/alternative; boundary=b2\r\n\r\n--b2\r\n\r\nplain\r\n"
      "--b2\r\nContent-Type: text/html; charset=iso-8859-1\r\nContent-Transfer-Encoding: "
      "quoted-printable\r\n\r\n"
      "<p>Gr=FC=DFe, 1=\r\n20</p>\r\n--b2--\r\n"
      "--b\r\nContent-Disposition: attachment; "
      "filename*=utf-8''K%C3%BCche.csv\r\nContent-Transfer-Encoding: base64\r\n\r\n"
      "YSxiCjEs\r\nMgo=\r\n"
      "--b\r\nContent-Type: image/png; name=x.png\r\n\r\n\x89PNG\r\n--b--\r\n");
  EXPECT_EQ(
      source.text,
      "你好\n\nFrom: Jürgen K <j@example.org>\n\nGrüße, 120\n\nAttachment Küche.csv\n\na,b\n1,2\n");
  EXPECT_EQ(header_above(source, "1,2"), "a,b");
  ASSERT_EQ(source.gaps.size(), 1U);
  EXPECT_TRUE(source.gaps[0].starts_with("Attachment x.png is not read: it is a picture"));
}

TEST(Tables, EachOfSeveralInAFileHasItsOwnHeader) {
  const document::Source csv = source_of_file("a,b\n1,2\n\n3,4\n5,6\n\nc,d\n7,8\n", "a.csv");
  EXPECT_EQ(header_above(csv, "5,6"), "a,b");
  EXPECT_EQ(header_above(csv, "7,8"), "c,d");
  const document::Source markdown =
      source_of_file("| a | b |\n|--|--|\n| 1 | 2 |\n\nEnd | no", "a.md");
  EXPECT_EQ(header_above(markdown, "| 1"), "| a | b |");
  EXPECT_EQ(header_above(markdown, "End"), "");
}

}  // namespace
}  // namespace murmur::extract
