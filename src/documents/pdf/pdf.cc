#include "documents/pdf/pdf.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unicode/uchar.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cmath>
#include <csignal>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/say.h"
#include "documents/child.h"
#include "documents/extract.h"
#include "documents/pdf/layout.h"
#include "documents/text/characters.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

constexpr int kNotFound = 127;
constexpr rlim_t kComplaintBytesMax = 64U << 10U;

[[noreturn]] void become_pdftotext(pid_t parent, const std::array<int, 3>& streams) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) { ::_exit(1); }
  for (std::size_t i = 0; i < streams.size(); ++i) { ::dup2(streams[i], static_cast<int>(i)); }
  const rlimit memory{kMemoryBytesMax, kMemoryBytesMax};
  (void)::setrlimit(RLIMIT_AS, &memory);
  const rlimit complaints{kComplaintBytesMax, kComplaintBytesMax};
  (void)::setrlimit(RLIMIT_FSIZE, &complaints);
  ::signal(SIGXFSZ, SIG_IGN);
  ::execlp("pdftotext", "pdftotext", "-tsv", "-enc", "UTF-8", "/proc/self/fd/0", "-", nullptr);
  ::_exit(kNotFound);
}

bool read_rows(int descriptor, const std::function<bool(std::string_view)>& take_row) {
  std::string row;
  return read_all(descriptor, [&](std::string_view piece) {
    while (contains(piece, "\n")) {
      row += take_until(piece, '\n');
      if (!take_row(row)) { return false; }
      row.clear();
    }
    row += piece;
    return row.size() <= (1U << 20U);
  });
}

Error failure_of(int status, std::string_view complaints) {
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNotFound) { return {say("pdftotext_missing")}; }
  if (contains(complaints, "Usage: pdftotext")) { return {say("pdftotext_too_old")}; }
  if (contains(complaints, "Incorrect password") || contains(complaints, "security handler") ||
      contains(complaints, "Copying of text")) {
    return {say("file_pdf_locked")};
  }
  if (contains(complaints, "Out of memory") || contains(complaints, "bad_alloc")) {
    return out_of_memory();
  }
  return damaged("PDF");
}

Error cannot_start() {
  return {say("pdftotext_not_started", std::generic_category().message(errno))};
}

/// Runs Poppler's pdftotext, as a program because of its licence, and passes on each row of its
/// table of words (-tsv). If `take_row` returns false, the file has too much text. Returns the
/// first complaints of a run that succeeded. No file on a disk is involved. Requires a single
/// thread.
Result<std::string> run_pdftotext(std::string_view pdf,
                                  const std::function<bool(std::string_view)>& take_row) {
  const Descriptor input(::memfd_create("pdf", MFD_CLOEXEC));
  const Descriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  std::array<int, 2> ends{-1, -1};
  if (errors.number() < 0 || !write_all(input.number(), pdf) ||
      ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return cannot_start();
  }
  const Descriptor output(ends[0]);
  Descriptor its_output(ends[1]);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) { return cannot_start(); }
  if (pid == 0) { become_pdftotext(parent, {input.number(), ends[1], errors.number()}); }
  its_output.close();
  const bool is_whole = read_rows(output.number(), take_row);
  if (!is_whole) { ::kill(pid, SIGKILL); }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {}
  if (!is_whole) { return too_much_text(); }
  std::string complaints;
  ::lseek(errors.number(), 0, SEEK_SET);
  read_all(errors.number(), [&](std::string_view piece) { return !(complaints += piece).empty(); });
  if (status != 0) { return failure_of(status, complaints); }
  return Result<std::string>(boost::system::in_place_value, std::move(complaints));
}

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

Result<document::Source> read_pdf(std::string_view bytes) {
  PageCollector collector;
  const Result<std::string> complaints =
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
    if (contains(*complaints, "language pack")) { return Error{say("file_needs_fonts")}; }
    return Error{say("file_scan")};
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
