#include "documents/markup/docx.h"

#include <zip.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/numbers.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/parser.h"
#include "documents/text/characters.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

// The styles and list numbers of a Word document (ECMA-376, part 1, sections 17.7 and 17.9).

/// The properties of a paragraph or a style that matter for its text.
struct ParagraphFormat {
  std::string style;  ///< the one that it inherits from
  std::optional<bool> is_heading;
  std::optional<std::string> list;
  std::optional<std::size_t> level;

  /// Takes note of an element, if it sets one of these.
  void read(const Element& element);
};

/// Reads styles.xml.
class WordStyles final : public MarkupHandler {
 public:
  bool open(const Element& element) override;
  /// Returns the format with all that it inherits.
  [[nodiscard]] ParagraphFormat resolved(ParagraphFormat format) const;

 private:
  std::map<std::string, ParagraphFormat> styles_;
  ParagraphFormat* open_ = nullptr;
};

/// Reads numbering.xml, and then counts the items of the lists.
class WordLists final : public MarkupHandler {
 public:
  static constexpr std::size_t kLevels = 9;

  bool open(const Element& element) override;
  /// Returns the label of a list's next item, such as "4.2" or "-"; empty: it has none.
  [[nodiscard]] std::string next_label(const std::string& list, std::size_t level);

 private:
  struct Level {
    std::string format;
    std::string pattern;  ///< such as "%1.%2"
    std::int64_t start = 1;
    std::optional<std::int64_t> count;
  };
  using Levels = std::array<Level, kLevels>;
  struct List {
    std::string definition;
    std::map<std::size_t, std::int64_t> restarts;  ///< by level; each applies once
  };

  std::map<std::string, Levels> definitions_;
  std::map<std::string, List> lists_;
  Levels* open_definition_ = nullptr;
  List* open_list_ = nullptr;
  std::size_t open_level_ = 0;
};

constexpr int kBodyOutlineLevel = 9;
constexpr int kAncestorsMax = 20;

std::size_t list_level(std::string_view text) {
  return std::min(number_or<std::size_t>(text, 0), WordLists::kLevels - 1);
}

std::string roman(std::int64_t number) {
  constexpr std::array<std::pair<int, const char*>, 9> kNumerals{{{100, "c"},
                                                                  {90, "xc"},
                                                                  {50, "l"},
                                                                  {40, "xl"},
                                                                  {10, "x"},
                                                                  {9, "ix"},
                                                                  {5, "v"},
                                                                  {4, "iv"},
                                                                  {1, "i"}}};
  std::string text;
  for (const auto& [value, numeral] : kNumerals) {
    for (; number >= value; number -= value) { text += numeral; }
  }
  return text;
}

/// Requires a number from 1 to 99.
std::string chinese(std::int64_t number) {
  constexpr std::u32string_view kDigits = U"十一二三四五六七八九";
  const auto value = static_cast<std::size_t>(number);
  std::string text;
  if (value >= 20) { append_character(text, kDigits[value / 10]); }
  if (value >= 10) { append_character(text, kDigits[0]); }
  if (value % 10 != 0) { append_character(text, kDigits[value % 10]); }
  return text;
}

std::string spelled(std::int64_t number, std::string_view format) {
  if (format == "none") { return ""; }
  if (number < 1 || number > 99) { return std::to_string(number); }
  if (format.starts_with("chineseCounting") || format == "japaneseCounting") {
    return chinese(number);
  }
  std::string text = std::to_string(number);
  if (format.ends_with("Roman")) { text = roman(number); }
  if (format.ends_with("Letter")) {
    text.assign(static_cast<std::size_t>((number + 25) / 26),
                static_cast<char>('a' + (number - 1) % 26));
  }
  if (format == "upperRoman" || format == "upperLetter") {
    for (char& c : text) { c = static_cast<char>(c - 'a' + 'A'); }
  }
  return text;
}

void ParagraphFormat::read(const Element& element) {
  const std::string_view value = element["val"];
  if (element.name == "pStyle" || element.name == "basedOn") { style = value; }
  if (element.name == "numId") { list = value; }
  if (element.name == "ilvl") { level = list_level(value); }
  if (element.name == "outlineLvl") { is_heading = number_or(value, 0) < kBodyOutlineLevel; }
}

bool WordStyles::open(const Element& element) {
  if (element.name == "style") { open_ = &styles_[std::string(element["styleId"])]; }
  if (open_ == nullptr) { return true; }
  open_->read(element);
  if (element.name == "name") {  // in English, whatever the language of the program
    const std::string name = lowered(element["val"]);
    if (name.starts_with("heading ") || name == "title") { open_->is_heading = true; }
  }
  return true;
}

ParagraphFormat WordStyles::resolved(ParagraphFormat format) const {
  for (int i = 0; i < kAncestorsMax && !format.style.empty(); ++i) {
    const auto found = styles_.find(format.style);
    if (found == styles_.end()) { break; }
    const ParagraphFormat& parent = found->second;
    format.style = parent.style;
    if (!format.is_heading) { format.is_heading = parent.is_heading; }
    if (!format.list) { format.list = parent.list; }
    if (!format.level) { format.level = parent.level; }
  }
  return format;
}

bool WordLists::open(const Element& element) {
  const std::string_view name = element.name;
  const std::string_view value = element["val"];
  if (name == "abstractNum") {
    open_definition_ = &definitions_[std::string(element["abstractNumId"])];
    open_list_ = nullptr;
  } else if (name == "num") {
    open_list_ = &lists_[std::string(element["numId"])];
  } else if (name == "lvl" || name == "lvlOverride") {
    open_level_ = list_level(element["ilvl"]);
  } else if (open_list_ != nullptr) {
    if (name == "abstractNumId") { open_list_->definition = value; }
    if (name == "startOverride") { open_list_->restarts[open_level_] = number_or(value, 1); }
  } else if (open_definition_ != nullptr) {
    Level& level = (*open_definition_)[open_level_];
    if (name == "start") { level.start = number_or(value, 1); }
    if (name == "numFmt") { level.format = value; }
    if (name == "lvlText") { level.pattern = value.substr(0, 100); }
  }
  return true;
}

std::string WordLists::next_label(const std::string& list, std::size_t level) {
  const auto found = lists_.find(list);
  if (found == lists_.end()) { return ""; }
  Levels& levels = definitions_[found->second.definition];
  Level& own = levels[level];
  own.count = own.count ? *own.count + 1 : own.start;
  if (const auto restart = found->second.restarts.extract(level)) { own.count = restart.mapped(); }
  for (std::size_t deeper = level + 1; deeper < kLevels; ++deeper) { levels[deeper].count.reset(); }
  if (own.format == "bullet") { return "-"; }
  std::string_view pattern = own.pattern;
  std::string label(take_until(pattern, '%'));
  while (!pattern.empty()) {
    const Level& named = levels[std::min(static_cast<std::size_t>(pattern[0] - '1'), kLevels - 1)];
    label += spelled(named.count.value_or(named.start), named.format);
    pattern.remove_prefix(1);
    label += take_until(pattern, '%');
  }
  return label;
}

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

Error other_archive(const ZipArchive& archive) {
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

Result<document::Source> read_docx(std::string_view bytes) {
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
  if (source.text.empty()) { return Error{say("file_only_pictures")}; }
  source.gaps.push_back(reader.unread == 1 ? say("picture_not_read")
                                           : say("pictures_not_read", reader.unread));
  return source;
}

ZipArchive::ZipArchive(zip* archive) : archive_(archive, zip_discard) {}

std::optional<ZipArchive> ZipArchive::open(std::string_view bytes) {
  zip_source_t* const source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
  if (source == nullptr) { return std::nullopt; }
  zip_t* const archive = zip_open_from_source(source, ZIP_RDONLY, nullptr);
  if (archive != nullptr) { return ZipArchive(archive); }
  zip_source_free(source);
  return std::nullopt;
}

bool ZipArchive::has(const std::string& path) const {
  return zip_name_locate(archive_.get(), path.c_str(), 0) >= 0;
}

std::vector<std::string> ZipArchive::paths() const {
  std::vector<std::string> paths;
  const zip_int64_t count = zip_get_num_entries(archive_.get(), 0);
  for (zip_int64_t i = 0; i < count; ++i) {
    const char* const path = zip_get_name(archive_.get(), static_cast<zip_uint64_t>(i), 0);
    if (path != nullptr) { paths.emplace_back(path); }
  }
  return paths;
}

void ZipArchive::parse(const std::string& path, MarkupHandler& handler) {
  zip_stat_t declared{};
  if (failure_ || zip_stat(archive_.get(), path.c_str(), 0, &declared) != 0) { return; }
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file(
      zip_fopen(archive_.get(), path.c_str(), 0), zip_fclose);
  bool is_too_large = declared.size > kUnpackedBytesMax;
  bool is_broken = false;
  const auto read = [&](std::span<char> buffer) {
    const zip_int64_t got = zip_fread(file.get(), buffer.data(), buffer.size());
    is_broken = is_broken || got < 0;
    unpacked_bytes_ += is_broken ? 0 : static_cast<std::uint64_t>(got);
    is_too_large = unpacked_bytes_ > kUnpackedBytesMax;
    return is_broken || is_too_large ? 0 : static_cast<int>(got);
  };
  const bool is_read = file && !is_too_large && parse_xml(read, handler);
  if (is_too_large) {
    failure_ = too_large(say("over_unpacked", kUnpackedBytesMax >> 20U));
  } else if (declared.encryption_method != ZIP_EM_NONE) {
    failure_ = Error{say("file_zip_locked")};
  } else if (!is_read || is_broken) {
    failure_ = damaged(say("format_word"));
  }
}

}  // namespace murmur::extract
