#include "documents/test_files.h"

namespace murmur::extract {
namespace {

std::string word_part(const std::string& root, const std::string& content) {
  return "<" + root + " xmlns='urn:w' xmlns:w='urn:w'>" + content + "</" + root + ">";
}

std::string run_with(const std::string& text, const std::string& format = "") {
  return "<w:r><w:rPr>" + format + "</w:rPr><w:t>" + text + "</w:t></w:r>";
}

std::string para(const std::string& text, const std::string& format = "") {
  return "<w:p><w:pPr>" + format + "</w:pPr>" + run_with(text) + "</w:p>";
}

std::string docx_of(const std::string& body, std::map<std::string, std::string> files = {}) {
  files["word/document.xml"] = word_part("document", body);
  return zip_of(files);
}

TEST(Docx, FindsHeadingsByTheirStyles) {
  const std::string styles =
      word_part("styles",
                "<style w:styleId='berschrift1'><name w:val='heading 1'/></style>"
                "<style w:styleId='Mine'><name w:val='Mine'/><basedOn w:val='berschrift1'/></style>"
                "<style w:styleId='Loop'><basedOn w:val='Loop'/></style>");
  const auto source = source_of_file(docx_of(
      para("One", "<pStyle w:val='berschrift1'/>") + para("A &amp; B", "<pStyle w:val='Loop'/>") +
          para("Two", "<pStyle w:val='Mine'/>") + para("Three", "<outlineLvl w:val='2'/>"),
      {{"word/styles.xml", styles}}));
  EXPECT_EQ(source.text, "One\n\nA & B\n\nTwo\n\nThree");
  EXPECT_EQ(headings_of(source), (Texts{"One", "Two", "Three"}));
  EXPECT_TRUE(source.pages.empty());
}

TEST(Docx, AcceptsTrackedChangesAndSkipsHiddenText) {
  const std::string body = "<p>" + run_with("Pay ") +
                           "<del><r><delText>10</delText></r></del><ins>" + run_with("20") +
                           "</ins><moveFrom>" + run_with("moved") + "</moveFrom>" +
                           run_with("secret", "<vanish/>") + "<r><instrText>PAGE</instrText></r>" +
                           run_with("3", "<vertAlign w:val='superscript'/>") + "</p>";
  EXPECT_EQ(source_of_file(docx_of(body)).text, "Pay 20^3");
}

TEST(Docx, NumbersListsAsWordDoes) {
  const std::string numbering =
      word_part("numbering",
                "<abstractNum w:abstractNumId='0'><lvl w:ilvl='0'><start w:val='4'/>"
                "<numFmt w:val='upperRoman'/><lvlText w:val='%1.'/></lvl><lvl w:ilvl='1'>"
                "<numFmt w:val='lowerLetter'/><lvlText w:val='%1(%2)'/></lvl></abstractNum>"
                "<num w:numId='7'><abstractNumId w:val='0'/></num>");
  std::string body;
  for (const std::string level : {"0", "1", "1", "0", "1"}) {
    body += para("x", "<numPr><ilvl w:val='" + level + "'/><numId w:val='7'/></numPr>");
  }
  EXPECT_EQ(source_of_file(docx_of(body, {{"word/numbering.xml", numbering}})).text,
            "IV. x\nIV(a) x\nIV(b) x\nV. x\nV(a) x");
}

TEST(Docx, KeepsTablesFootnotesAndHeaders) {
  const std::string body = "<p>" + run_with("Fees") +
                           "<r><footnoteReference w:id='5'/><drawing><pic/></drawing></r></p>" +
                           "<tbl><tr><tc>" + para("Boat") + para("hire") + "</tc><tc>" +
                           para("40") + "</tc></tr><tr><tc><p/></tc><tc>" + para("7") +
                           "</tc></tr></tbl>";
  const std::string notes = "<footnote w:id='5'>" + para("With tax.") + "</footnote>";
  const auto source =
      source_of_file(docx_of(body, {{"word/footnotes.xml", word_part("footnotes", notes)},
                                    {"word/header1.xml", word_part("hdr", para("Draft"))}}));
  EXPECT_EQ(source.text, "Fees[1]\n\n[1] With tax.\n\nBoat hire | 40\n| 7\n\nPage header: Draft");
  EXPECT_EQ(source.gaps, std::vector<Sentence>{"a picture or embedded object is not read"});
}

TEST(Docx, KeepsTheMeaningOfSymbolsFormulasAndStruckText) {
  const auto text_of = [](const std::string& runs) {
    return source_of_file(docx_of("<p>" + runs + "</p>"));
  };
  const auto sign = [](const std::string& font, const std::string& code) {
    return "<r><sym w:font='" + font + "' w:char='" + code + "'/></r>";
  };
  EXPECT_EQ(text_of(sign("Symbol", "F02D") + run_with("50") + sign("Symbol", "F06D") +
                    run_with("W", "<rFonts w:ascii='Symbol'/>"))
                .text,
            "−50µΩ");
  EXPECT_EQ(text_of(run_with("900", "<strike/>") + run_with("950", "<strike w:val='0'/>")).text,
            "[struck out: 900] 950");
  EXPECT_EQ(text_of(run_with("3") + "<oMath><f><fPr/><num>" + run_with("1") + "</num><den>" +
                    run_with("2") + "</den></f></oMath>")
                .text,
            "3 1/2");
  const auto unknown = text_of(run_with("1") + sign("Webdings", "F061") + run_with("2"));
  EXPECT_EQ(unknown.text, "1\uFFFD2");
  EXPECT_EQ(unknown.gaps.size(), 1U);
}

TEST(Docx, CellsKeepTheirColumns) {
  const auto cell = [](const std::string& text, const std::string& format = "") {
    return "<tc><tcPr>" + format + "</tcPr>" + para(text) + "</tc>";
  };
  const std::string rows = "<tr>" + cell("Day") + cell("In") + "</tr><tr>" +
                           cell("May", "<vMerge w:val='restart'/>") + cell("1") + "</tr><tr>" +
                           cell("", "<vMerge/>") + cell("2") +
                           "</tr><tr><trPr><gridBefore w:val='1'/></trPr>" + cell("3") + "</tr>";
  EXPECT_EQ(source_of_file(docx_of("<tbl>" + rows + "</tbl>")).text,
            "Day | In\nMay | 1\n〃May | 2\n| 3");
}

TEST(Docx, RefusesDamagedFilesAndOtherArchives) {
  const std::string whole = docx_of(para("Hello"));
  EXPECT_TRUE(is_refused(whole.substr(0, whole.size() / 2), "damaged"));
  EXPECT_TRUE(is_refused(docx_of(para("Hello") + "<p>"), "damaged"));
  EXPECT_TRUE(is_refused(docx_of(""), "is empty"));
  EXPECT_TRUE(is_refused(docx_of("<p><r><drawing><pic/></drawing></r></p>"), "only pictures"));
  EXPECT_TRUE(is_refused(zip_of({{"Index/Document.iwa", "a"}}), "Keynote", "a.docx"));
  EXPECT_TRUE(is_refused(zip_of({{"a.txt", "a"}}), "unpack it"));
}

TEST(Docx, NeverExpandsEntities) {
  const std::string xml = "<!DOCTYPE d [<!ENTITY e 'boom'>]>" + word_part("d", para("&e;"));
  EXPECT_TRUE(is_refused(zip_of({{"word/document.xml", xml}}), "damaged"));
}

TEST(Docx, RefusesWhatUnpacksToTooMuch) {
  std::string bomb = docx_of(para("Hello"));
  constexpr std::size_t kSizeInDirectory = 24;
  bomb.replace(bomb.find("PK\1\2") + kSizeInDirectory, 4, "\1\1\1\x7f");
  EXPECT_TRUE(is_refused(bomb, "unpacks to more than"));
  EXPECT_TRUE(is_refused(docx_of(para(std::string(4 * document::kTokensMax + 1, 'a'))), "tokens"));
}

}  // namespace
}  // namespace murmur::extract
