#include "documents/pdf/pdf.h"

#include <cstdlib>

#include "documents/pdf/layout.h"
#include "documents/test_files.h"

namespace murmur::extract {
namespace {

/// Returns the commands that draw lines of Courier, whose letters are 0.6 of its size wide.
std::string lines_at(int left, int top, const Texts& lines, int size = 10, int leading = 12) {
  std::string commands = "BT /F " + std::to_string(size) + " Tf " + std::to_string(leading) +
                         " TL " + std::to_string(left) + " " + std::to_string(800 - top) + " Td ";
  for (const std::string& line : lines) { commands += "(" + line + ") Tj T* "; }
  return commands + "ET\n";
}

std::string pdf_of(const Texts& pages, const std::string& in_trailer = "") {
  Texts objects{"<</Type/Catalog/Pages 2 0 R>>", "",
                "<</Type/Font/Subtype/Type1/BaseFont/Courier>>"};
  std::string kids;
  for (const std::string& page : pages) {
    objects.push_back("<</Length " + std::to_string(page.size()) + ">>stream\n" + page +
                      "\nendstream");
    objects.push_back("<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents " +
                      std::to_string(objects.size()) + " 0 R/Resources<</Font<</F 3 0 R>>>>>>");
    kids += std::to_string(objects.size()) + " 0 R ";
  }
  objects[1] = "<</Type/Pages/Count " + std::to_string(pages.size()) + "/Kids[" + kids + "]>>";
  const std::string count = std::to_string(objects.size() + 1);
  std::string pdf = "%PDF-1.4\n";
  std::string table = "xref\n0 " + count + "\n0000000000 65535 f \n";
  for (std::size_t i = 0; i < objects.size(); ++i) {
    table += std::to_string(10'000'000'000 + pdf.size()).substr(1) + " 00000 n \n";
    pdf += std::to_string(i + 1) + " 0 obj\n" + objects[i] + "\nendobj\n";
  }
  return pdf + table + "trailer\n<</Root 1 0 R/Size " + count + in_trailer + ">>\nstartxref\n" +
         std::to_string(pdf.size()) + "\n%%EOF\n";
}

TEST(Pdf, KeepsPagesAndHeadingsAndNamesPagesWithoutText) {
  const std::string first = lines_at(50, 50, {"Tides"}, 18) + lines_at(50, 90, {"The sea rises."});
  const std::string last = lines_at(50, 50, {"2"}, 18) + lines_at(90, 50, {"Winds"}, 18) +
                           lines_at(50, 90, {"They blow."});
  const auto source = source_of_file(pdf_of({first, "", "", "", last, ""}), "a.txt");
  EXPECT_EQ(source.text, "Tides\n\nThe sea rises.\n\n2 Winds\n\nThey blow.");
  EXPECT_EQ(source.pages, (std::vector<std::uint32_t>{0, 23, 23, 23, 23, 42}));
  EXPECT_EQ(headings_of(source), (Texts{"Tides", "2 Winds"}));
  EXPECT_EQ(source.gaps, std::vector<Sentence>{"pages 2 to 4 and 6 have no text"});
}

TEST(Pdf, JoinsWrappedLinesAndMendsHyphens) {
  const Texts lines{"A well-known harbour has a light-", "house, which is also very well-",
                    "known to sailors of the North", "Sea.", "Visit it."};
  EXPECT_EQ(source_of_file(pdf_of({lines_at(50, 50, lines)})).text,
            "A well-known harbour has a lighthouse, which is also very well-known to sailors of "
            "the North Sea.\nVisit it.");
}

TEST(Pdf, JoinsLinesThatAreFarApart) {
  const Texts lines{"A thesis is often typed with", "double spacing."};
  EXPECT_EQ(source_of_file(pdf_of({lines_at(50, 50, lines, 10, 22)})).text,
            "A thesis is often typed with double spacing.");
}

TEST(Pdf, KeepsColumnsApartAtAnyLineSpacing) {
  const Texts left{"The left column begins with", "these words, and it goes on",
                   "until it is over. Then there", "is nothing more to be said."};
  const Texts right{"The right column begins with", "other words, and it runs on",
                    "for some lines. After those", "it is over just as well."};
  for (const int leading : {12, 16, 20, 24, 30, 40}) {
    const std::string text = source_of_file(pdf_of({lines_at(50, 50, left, 10, leading) +
                                                    lines_at(300, 50, right, 10, leading)}))
                                 .text;
    EXPECT_LT(text.find("to be said"), text.find("The right")) << leading << text;
  }
}

TEST(Pdf, ReadsTwoColumnsOneAfterTheOther) {
  const std::string page =
      lines_at(300, 50, {"right one, where it goes on", "for two more lines until it", "ends."}) +
      lines_at(50, 50,
               {"The left column begins with", "a sentence that is too long",
                "for it and runs over to the"});
  EXPECT_EQ(source_of_file(pdf_of({page})).text,
            "The left column begins with a sentence that is too long for it and runs over to the "
            "right one, where it goes on for two more lines until it ends.");
}

TEST(Pdf, ReadsATableRowByRow) {
  const std::string page =
      lines_at(50, 50, {"Boat", "Dinghy", "Yacht"}) + lines_at(200, 50, {"Fee", "12", "90"});
  EXPECT_EQ(source_of_file(pdf_of({page})).text, "Boat | Fee\nDinghy | 12\nYacht | 90");
}

TEST(Pdf, KeepsAColumnOfLongTextsInItsTable) {
  const Texts steps{"Closure for an unknown time",  "Layoff for an unknown period",
                    "Closure until the end of May", "Layoff until the end of June",
                    "Closure of both the branches", "Layoff of the whole late shift"};
  const Texts jobs{"12", "19", "26", "33", "40", "47"};
  for (const bool is_first : {true, false}) {
    std::string rows;
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      rows += (i > 0 ? "\n" : "") +
              (is_first ? steps[i] + " | " + jobs[i] : jobs[i] + " | " + steps[i]);
    }
    const std::string page =
        lines_at(is_first ? 50 : 150, 50, steps) + lines_at(is_first ? 300 : 50, 50, jobs);
    EXPECT_EQ(source_of_file(pdf_of({page})).text, rows);
  }
}

TEST(Pdf, ProseBesideATableStaysProse) {
  const Texts prose{"The harbour was built a long", "time ago, and it has grown a",
                    "lot since then. Today it has", "room for boats of all sizes,",
                    "and the fees for them are in", "the table on the right side."};
  const std::string page = lines_at(50, 50, prose) +
                           lines_at(300, 50, {"Boat", "Dinghy", "Yacht", "Ferry"}) +
                           lines_at(400, 50, {"Fee", "12", "90", "400"});
  const std::string text = source_of_file(pdf_of({page})).text;
  EXPECT_TRUE(
      text.starts_with("The harbour was built a long time ago, and it has grown a lot since"))
      << text;
  EXPECT_TRUE(text.ends_with("right side.\n\nBoat | Fee\nDinghy | 12\nYacht | 90\nFerry | 400"))
      << text;
}

TEST(Pdf, PartsNamesOfNarrowColumnsButNotAMergedCell) {
  const std::string page =
      lines_at(50, 66, {"Branch", "North", "South"}, 10, 16) + lines_at(206, 50, {"Loans in May"}) +
      lines_at(200, 66, {"Novels Comics Scores"}) + lines_at(218, 82, {"110", "111"}, 10, 16) +
      lines_at(260, 82, {"220", "221"}, 10, 16) + lines_at(302, 82, {"330", "331"}, 10, 16);
  const std::string text = source_of_file(pdf_of({page})).text;
  EXPECT_TRUE(text.ends_with(
      "Branch | Novels | Comics | Scores\nNorth | 110 | 220 | 330\nSouth | 111 | 221 | 331"))
      << text;
  EXPECT_NE(text.find("Loans in May"), text.npos) << text;
}

TEST(Pdf, JoinsTheLinesOfANameButNoRowOfTexts) {
  const auto table = [](const std::string& label) {
    return source_of_file(pdf_of({lines_at(50, 50, {"", label, "Bob", "Eve"}) +
                                  lines_at(150, 50, {"Monday", "early", "8", "6"}) +
                                  lines_at(250, 50, {"Friday", "late", "7", "5"})}))
        .text;
  };
  EXPECT_EQ(table(""), "| Monday early | Friday late\nBob | 8 | 7\nEve | 6 | 5");
  EXPECT_EQ(table("Ann"), "| Monday | Friday\nAnn | early | late\nBob | 8 | 7\nEve | 6 | 5");
}

TEST(Pdf, PartsABlockThatHasSeveralColumns) {
  PdfBlock block;
  const auto add = [&](const std::string& text, float left, float top) {
    const PdfWord word{text, {left, top, left + (6 * static_cast<float>(text.size())), top + 10}};
    block.lines.push_back(line_of({&word, 1}));
  };
  add("A title that spans the whole of the table.", 50, 0);
  for (const float top : {12.0F, 24.0F, 36.0F}) {
    add("Name", 50, top);
    add("Town", 110, top);
    add("59", 200, top);
  }
  const std::vector<PdfParagraph> paragraphs = paragraphs_of({block}, LineJoiner({}));
  ASSERT_EQ(paragraphs.size(), 2U);
  EXPECT_EQ(paragraphs[0].text, block.lines[0].text);
  ASSERT_EQ(paragraphs[1].rows.size(), 3U);
  EXPECT_EQ(paragraphs[1].rows[2].size(), 3U);
}

TEST(Pdf, AmountsStayUnderTheirNamesAlsoOnTheNextPage) {
  const auto row = [](int top, const std::string& what, int left, const std::string& amount) {
    return lines_at(50, top, {what}) + lines_at(left, top, {amount});
  };
  // The names are at the left of their columns, and the amounts at the right.
  const std::string first = row(50, "Text", 200, "Out") + lines_at(300, 50, {"In"}) +
                            row(66, "Rent", 260, "950") + row(82, "Pay", 354, "2100") +
                            row(98, "Bus", 266, "12");
  const auto source =
      source_of_file(pdf_of({first, row(50, "Gift", 366, "40") + row(66, "Tax", 372, "7")}));
  EXPECT_EQ(source.text,
            "Text | Out | In\nRent | 950 |\nPay | | 2100\nBus | 12 |\n\nGift | | 40\nTax | | 7");
  EXPECT_EQ(source.tables.back().header.in(source.text), "Text | Out | In");
}

TEST(Pdf, ReadsShortParagraphsOfTwoColumnsInTurn) {
  std::string page;
  for (const int top : {50, 90}) {
    page += lines_at(50, top,
                     {"The left column has a line", "and ends at " + std::to_string(top) + "."}) +
            lines_at(300, top,
                     {"The right column has a line", "and ends at " + std::to_string(top) + "."});
  }
  EXPECT_EQ(
      source_of_file(pdf_of({page})).text,
      "The left column has a line and ends at 50.\n\nThe left column has a line and ends at 90.\n\n"
      "The right column has a line and ends at 50.\n\nThe right column has a line and ends at 90.");
}

TEST(Pdf, NamesAScanThatHasAStampAndStickyNotes) {
  const std::string scan =
      "q 600 0 0 800 0 0 cm BI /W 20 /H 20 /BPC 8 /CS /G ID " + std::string(400, 'a') + " EI Q\n";
  const auto source =
      source_of_file(pdf_of({lines_at(50, 50, {"Typed."}), scan + lines_at(50, 780, {"Copy 7"})},
                            "/X<</Subtype /Text>>"));
  ASSERT_EQ(source.gaps.size(), 2U);
  EXPECT_NE(source.gaps[0].find("except for a few typed words: 2;"), std::string::npos)
      << source.gaps[0];
  EXPECT_EQ(source.gaps[1], "sticky notes are not read: 1");
}

TEST(Pdf, JoinsChineseWithoutASpaceAndKoreanWithOne) {
  const LineJoiner joiner({});
  std::string text = "带薪年";
  joiner.append(text, "假 휴가를");
  joiner.append(text, "받습니다 Ein-");
  joiner.append(text, "und Ausgang");
  EXPECT_EQ(text, "带薪年假 휴가를 받습니다 Ein- und Ausgang");
}

TEST(Pdf, PutsHebrewInReadingOrderAndResolvesLigatures) {
  PageCollector collector;
  collector.add_row("1\t1\t0\t0\t0\t0\t0\t0\t600\t800\t-1\t###PAGE###");
  collector.add_row("5\t1\t0\t0\t0\t0\t10\t10\t30\t10\t100\t\u05D2\u05D1\u05D0");
  collector.add_row("4\t1\t0\t0\t1\t0\t10\t30\t30\t10\t-1\t###LINE###");
  collector.add_row("5\t1\t0\t0\t1\t0\t10\t30\t30\t10\t100\to\uFB03ce");
  const PdfBlock block = collector.finish().at(0).at(0);
  EXPECT_EQ(block.lines.at(0).text, "\u05D0\u05D1\u05D2");
  EXPECT_EQ(block.lines.at(1).text, "office");
}

TEST(Pdf, ListsScansAndRefusesLockedAndDamagedFiles) {
  EXPECT_EQ(source_of_file(pdf_of({"0 0 99 99 re f"}), "a.pdf").scans, std::vector{1U});
  const Texts pages{lines_at(50, 50, {"Hello"})};
  const std::string key = "<" + std::string(64, '7') + ">";
  const std::string lock =
      "/ID[<01><01>]/Encrypt<</Filter/Standard/V 1/R 2/P -4/O" + key + "/U" + key + ">>";
  EXPECT_TRUE(is_refused(pdf_of(pages, lock), "password"));
  EXPECT_TRUE(is_refused(pdf_of(pages).substr(0, 120), "damaged"));
}

// NOLINTBEGIN(concurrency-mt-unsafe): the test has one thread
TEST(Pdf, SaysHowToInstallPoppler) {
  const char* const before = std::getenv("PATH");
  const std::string path = before == nullptr ? "/usr/bin" : before;
  ::setenv("PATH", "/nonexistent", 1);
  EXPECT_TRUE(is_refused(pdf_of({""}), "install Poppler there"));
  ::setenv("PATH", path.c_str(), 1);
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace
}  // namespace murmur::extract
