#include "documents/markup/docx.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/say.h"
#include "base/trim.h"
#include "documents/markup/word_styles.h"
#include "documents/markup/zip_archive.h"
#include "documents/text/ascii.h"
#include "documents/text/characters.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

/// Follows the runs of text in any part of a document.
class RunReader : public MarkupHandler {
 public:
  bool open(const Element& element) final {
    const std::string_view name = element.name;
    // Deleted text, earlier formats, tab stops, pronunciations, and copies for old programs.
    if (is_among(name, "del moveFrom pPrChange rPrChange tabs rt Fallback")) { return false; }
    if (name == "r") { is_hidden_ = is_raised_ = false; }
    if (name == "vertAlign") { is_raised_ = element["val"] == "superscript"; }
    if (name == "vanish") { is_hidden_ = !is_among(element["val"], "0 false off"); }
    if (name == "t") { is_in_text_ = true; }
    if (name == "tab" || name == "ptab") { write(" "); }
    if (name == "br" || name == "cr") { write("\n"); }
    if (name == "noBreakHyphen") { write("-"); }
    begin(element);
    return true;
  }

  void close(std::string_view name) final {
    is_in_text_ = false;
    end(name);
  }

  void text(std::string_view text) final {
    if (!is_in_text_ || is_hidden_) { return; }
    if (is_raised_ && is_exponent(last_, first_character(text))) { write("^"); }
    last_ = is_raised_ ? 0 : last_character(text);
    write(text);
  }

 private:
  virtual void begin(const Element& element) = 0;
  virtual void end(std::string_view name) = 0;
  virtual void write(std::string_view text) = 0;

  bool is_in_text_ = false;
  bool is_hidden_ = false;
  bool is_raised_ = false;
  char32_t last_ = 0;  // the last character, unless it was raised
};

/// Collects the texts beside the body, under keys such as "footnote2".
class NoteReader final : public RunReader {
 public:
  /// Returns a note once; it is empty after that.
  std::string take(const std::string& key) { return std::exchange(notes_[key], {}); }

 private:
  void begin(const Element& element) override {
    if (is_among(element.name, "footnote endnote comment hdr ftr")) {
      open_ = &notes_[std::string(element.name) + std::string(element["id"])];
    }
  }
  void end(std::string_view name) override {
    if (name == "p") { write(" "); }
  }
  void write(std::string_view text) override {
    if (open_ != nullptr) { *open_ += text; }
  }

  std::map<std::string, std::string> notes_;
  std::string* open_ = nullptr;
};

class BodyReader final : public RunReader {
 public:
  explicit BodyReader(TextBuilder& out) : out_(out) {}

  [[nodiscard]] bool has_enough() const override { return out_.is_full(); }

  WordStyles styles;
  WordLists lists;
  NoteReader notes;
  std::size_t unread = 0;  ///< pictures, charts and embedded files

 private:
  void begin(const Element& element) override {
    const std::string_view name = element.name;
    if (name == "p") {
      if (!is_new_) { out_.end_line(); }  // a text box inside a paragraph
      format_ = {};
      is_new_ = true;
    } else if (name == "tbl") {
      out_.end_paragraph();
      ++tables_;
    } else if (name == "tc") {
      for (; spanned_ > 0; --spanned_) { out_.begin_cell(); }
      out_.begin_cell();
    } else if (name == "gridSpan") {
      spanned_ = std::clamp(number_or(element["val"], 1), 1, 20) - 1;
    } else if (is_among(name, "footnoteReference endnoteReference commentReference")) {
      refer_to(std::string(name.substr(0, name.find('R'))), element["id"]);
    } else if (is_among(name, "pic chart relIds object altChunk")) {
      ++unread;
    } else {
      format_.read(element);
    }
  }

  void end(std::string_view name) override {
    if (name == "tr") {
      out_.end_row();
      spanned_ = 0;
    }
    if (name == "tbl") { --tables_; }
    if (name != "p" && name != "tbl") { return; }
    out_.end_heading();
    is_item_&& name == "p" ? out_.end_line() : out_.end_paragraph();
    is_new_ = true;
    if (tables_ > 0) { return; }
    for (const std::string& note : std::exchange(due_notes_, {})) {
      out_.add(note);
      out_.end_paragraph();
    }
  }

  void write(std::string_view text) override {
    if (text == "\n") { return out_.end_line(); }
    if (is_new_ && !trimmed(text).empty()) { begin_paragraph(); }
    out_.add(text);
  }

  void begin_paragraph() {
    is_new_ = false;
    const ParagraphFormat format = styles.resolved(format_);
    const std::string label =
        format.list ? lists.next_label(*format.list, format.level.value_or(0)) : "";
    is_item_ = !label.empty();
    if (!is_item_) { out_.end_paragraph(); }
    if (format.is_heading.value_or(false) && tables_ == 0) { out_.begin_heading(); }
    if (is_item_) { out_.add(label + " "); }
  }

  void refer_to(const std::string& kind, std::string_view id) {
    const std::string note = notes.take(kind + std::string(id));
    if (note.empty()) { return; }
    const std::string mark = kind == "comment" ? "Comment:" : "[" + std::to_string(++marks_) + "]";
    if (kind != "comment") { write(mark); }
    due_notes_.push_back(mark + " " + note);
  }

  TextBuilder& out_;
  ParagraphFormat format_;
  bool is_new_ = true;  // the paragraph has no text yet
  bool is_item_ = false;
  int tables_ = 0;   // open ones
  int spanned_ = 0;  // further columns of the last cell
  std::size_t marks_ = 0;
  std::vector<std::string> due_notes_;
};

Refusal other_archive(const ZipArchive& archive) {
  if (archive.has("xl/workbook.xml") || archive.has("xl/workbook.bin")) {
    return {say("file_excel")};
  }
  if (archive.has("ppt/presentation.xml")) { return {say("file_powerpoint")}; }
  if (archive.has("content.xml")) { return {say("file_open_document")}; }
  if (archive.has("META-INF/container.xml")) { return {say("file_ebook")}; }
  if (archive.has("Index/Document.iwa")) { return {say("file_iwork")}; }
  if (archive.has("word/styles.xml")) { return damaged(say("format_word")); }
  return {say("file_zip")};
}

void add_headers_and_footers(ZipArchive& archive, TextBuilder& out) {
  std::set<std::string> seen;
  for (const std::string& path : archive.paths()) {
    const bool is_header = path.starts_with("word/header");
    if ((!is_header && !path.starts_with("word/footer")) || !path.ends_with(".xml")) { continue; }
    NoteReader reader;
    archive.parse(path, reader);
    const std::string text = folded(reader.take(is_header ? "hdr" : "ftr"));
    const bool is_page_number = text.find_first_not_of("0123456789 -/") == std::string::npos;
    if (is_page_number || !seen.insert(text).second) { continue; }
    out.end_paragraph();
    out.add((is_header ? "Page header: " : "Page footer: ") + text);
  }
}

}  // namespace

Extracted<document::Source> read_docx(std::string_view bytes) {
  std::optional<ZipArchive> archive = ZipArchive::open(bytes);
  if (!archive) { return damaged(say("format_word_or_zip")); }
  const std::vector<std::string> paths = archive->paths();
  const auto body = std::ranges::find_if(paths, [](const std::string& path) {
    return path.starts_with("word/document") && path.ends_with(".xml");  // also document2.xml
  });
  if (body == paths.end()) { return other_archive(*archive); }
  TextBuilder out;
  BodyReader reader(out);
  archive->parse("word/styles.xml", reader.styles);
  archive->parse("word/numbering.xml", reader.lists);
  for (const char* path : {"word/footnotes.xml", "word/endnotes.xml", "word/comments.xml"}) {
    archive->parse(path, reader.notes);
  }
  archive->parse(*body, reader);
  add_headers_and_footers(*archive, out);
  if (out.is_full()) { return too_much_text(); }
  if (archive->failure()) { return *archive->failure(); }
  document::Source source = out.finish();
  if (reader.unread == 0) { return source; }
  if (source.text.empty()) { return Refusal{say("file_only_pictures")}; }
  source.gaps.push_back(reader.unread == 1 ? say("picture_not_read")
                                           : say("pictures_not_read", reader.unread));
  return source;
}

}  // namespace murmur::extract
