#include "documents/pdf/pdf.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/say.h"
#include "documents/pdf/layout.h"
#include "documents/pdf/pdftotext.h"
#include "documents/text/ascii.h"
#include "documents/text/characters.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

using Paragraphs = std::vector<PdfParagraph>;

/// A font that does not say which characters its glyphs are gives control or private characters.
bool has_readable_text(const PdfPage& page) {
  std::size_t letters = 0;
  std::size_t unknown = 0;
  for (const PdfBlock& block : page) {
    for (const PdfLine& line : block.lines) {
      for (std::string_view rest = line.text; !rest.empty();) {
        const auto c = static_cast<UChar32>(take_character(rest));
        const int type = u_charType(c);
        if (u_isalnum(c) != 0) { ++letters; }
        if (type == U_CONTROL_CHAR || type == U_PRIVATE_USE_CHAR || c == 0xFFFD) { ++unknown; }
      }
    }
  }
  return letters > unknown;
}

/// Returns a sentence such as "pages 3 to 5 and 9 have no text". Requires ascending numbers.
Sentence without_text(const std::vector<std::size_t>& pages) {
  constexpr std::size_t kRangesMax = 12;
  std::vector<Sentence> ranges;
  std::size_t i = 0;
  while (i < pages.size() && ranges.size() < kRangesMax) {
    std::size_t last = i;
    while (last + 1 < pages.size() && pages[last + 1] == pages[last] + 1) { ++last; }
    ranges.push_back(last > i + 1 ? say("page_range", pages[i], pages[last])
                                  : Sentence(std::to_string(pages[i])));
    i = last > i + 1 ? last + 1 : i + 1;
  }
  if (i < pages.size()) { ranges.push_back(say("more_pages", pages.size() - i)); }
  if (pages.size() == 1) { return say("page_without_text", pages[0]); }
  const Sentence last = ranges.back();
  ranges.pop_back();
  return ranges.empty() ? say("page_range_without_text", last)
                        : say("pages_without_text", ranges, last);
}

/// Tells headings by their larger letters, or by a number such as 4.2 before a short line.
class HeadingTest {
 public:
  explicit HeadingTest(const std::vector<Paragraphs>& pages) : pages_(pages.size()) {
    std::map<float, std::size_t> bytes_by_size;
    std::size_t most = 0;
    for (const Paragraphs& page : pages) {
      for (const PdfParagraph& paragraph : page) {
        const float size = std::round(2 * paragraph.size) / 2;
        if ((bytes_by_size[size] += paragraph.cells[0].size()) > most) {
          most = bytes_by_size[size];
          body_size_ = size;
        }
      }
      if (!page.empty()) { ++page_tops_[page[0].cells[0]]; }
    }
  }

  bool operator()(const PdfParagraph& paragraph) const {
    const std::string& text = paragraph.cells.back();
    const bool follows_number =
        paragraph.cells.size() == 2 &&
        paragraph.cells[0].find_first_not_of("0123456789.") == std::string::npos;
    if ((paragraph.cells.size() > 1 && !follows_number) || text.size() > 150 || text.size() < 3 ||
        text.ends_with('.') || text.find_first_not_of("0123456789.,%$ ") == std::string::npos) {
      return false;
    }
    const auto top = page_tops_.find(text);
    if (top != page_tops_.end() && top->second > 2 + pages_ / 3) { return false; }  // a page header
    if (paragraph.size > 1.12F * body_size_) { return true; }
    const std::size_t title = text.find_first_not_of("0123456789.");
    return title >= 3 && title < 9 && text[title] == ' ' && text[title - 1] != '.' &&
           contains(text.substr(0, title), ".") && text.size() < 70 && !contains(text, "\n") &&
           u_islower(static_cast<UChar32>(first_character(text.substr(title + 1)))) == 0;
  }

 private:
  std::size_t pages_;
  float body_size_ = 0;
  std::map<std::string, std::size_t> page_tops_;
};

void write_paragraph(const PdfParagraph& paragraph, bool is_heading, TextBuilder& out) {
  if (paragraph.cells.size() > 1 && !is_heading) {
    for (const std::string& cell : paragraph.cells) {
      out.begin_cell();
      out.add(cell);
    }
    return out.end_row();
  }
  is_heading ? out.begin_heading() : out.end_paragraph();
  for (std::string_view rest : paragraph.cells) {
    for (; !rest.empty(); out.end_line()) { out.add(take_until(rest, '\n')); }
  }
  out.end_heading();
  out.end_paragraph();
}

document::Source source_of(std::vector<PdfPage> pages) {
  const LineJoiner joiner(pages);
  std::vector<Paragraphs> laid_out;
  for (PdfPage& page : pages) { laid_out.push_back(paragraphs_of(std::move(page), joiner)); }
  const HeadingTest is_heading(laid_out);
  TextBuilder out;
  for (const Paragraphs& page : laid_out) {
    out.begin_page();
    for (const PdfParagraph& paragraph : page) {
      write_paragraph(paragraph, is_heading(paragraph), out);
    }
  }
  return out.finish();
}

}  // namespace

Extracted<document::Source> read_pdf(std::string_view bytes) {
  PageCollector collector;
  const Extracted<std::string> complaints =
      run_pdftotext(bytes, [&](std::string_view row) { return collector.add_row(row); });
  if (!complaints) { return complaints.error(); }
  // Poppler also complains about harmless faults, but these lose text.
  const bool is_damaged =
      contains(*complaints, "Syntax Error") &&
      (contains(*complaints, " stream") || contains(*complaints, "Unknown operator") ||
       !contains(bytes.substr(bytes.size() - std::min<std::size_t>(bytes.size(), 1024)), "%%EOF"));
  std::vector<PdfPage> pages = collector.finish();
  std::vector<std::size_t> blank;
  for (std::size_t i = 0; i < pages.size(); ++i) {
    if (has_readable_text(pages[i])) { continue; }
    pages[i].clear();
    blank.push_back(i + 1);
  }
  if (blank.size() == pages.size()) {
    if (is_damaged || pages.empty()) { return damaged("PDF"); }
    if (contains(*complaints, "language pack")) { return Refusal{say("file_needs_fonts")}; }
    return Refusal{say("file_scan")};
  }
  document::Source source = source_of(std::move(pages));
  if (!blank.empty()) { source.gaps.push_back(without_text(blank)); }
  if (is_damaged) { source.gaps.emplace_back(say("text_may_be_missing")); }
  if (contains(*complaints, "language pack")) {
    source.gaps.emplace_back(say("asian_text_missing"));
  }
  return source;
}

}  // namespace murmur::extract
