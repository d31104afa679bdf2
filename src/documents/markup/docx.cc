#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"
#include "documents/markup/formats.h"
#include "documents/text/characters.h"
#include "documents/text/marks.h"

namespace murmur::extract {
namespace {

/// Returns whether a property such as <w:strike/> is there, and not switched off.
bool is_on(const Node& property) {
  return property.exists() && !is_among(property["val"], "0 false off");
}

/// The styles of a Word document (ECMA-376, part 1, section 17.7).
class WordStyles {
 public:
  explicit WordStyles(Node tree) : tree_(std::move(tree)) {
    for (const Node* const style : tree_.all("style")) { by_id_[(*style)["styleId"]] = style; }
  }

  /// Returns a style and those that it inherits from, the nearest first.
  [[nodiscard]] std::vector<const Node*> chain_of(std::string_view id) const {
    constexpr std::size_t kAncestorsMax = 20;
    std::vector<const Node*> chain;
    for (auto it = by_id_.find(id); it != by_id_.end() && chain.size() < kAncestorsMax;
         it = by_id_.find(it->second->child("basedOn")["val"])) {
      chain.push_back(it->second);
    }
    return chain;
  }

 private:
  Node tree_;
  std::map<std::string_view, const Node*> by_id_;
};

/// Returns the first of these elements' properties at a path such as "rPr strike".
const Node& property_of(const std::vector<const Node*>& owners, std::string_view path) {
  const Node* found = owners.front();
  for (const Node* const owner : owners) {
    found = owner;
    for (std::string_view rest = path; !rest.empty();) {
      found = &found->child(take_until(rest, ' '));
    }
    if (found->exists()) { break; }
  }
  return *found;
}

/// Counts the items of the lists (section 17.9).
class WordLists {
 public:
  explicit WordLists(const Node& numbering) {
    for (const Node* const definition : numbering.all("abstractNum")) {
      Levels& levels = definitions_[std::string((*definition)["abstractNumId"])];
      for (const Node* const level : definition->all("lvl")) {
        levels[index_of(*level)] = level_of(*level);
      }
    }
    for (const Node* const number : numbering.all("num")) {
      List& list = lists_[std::string((*number)["numId"])];
      list.definition = number->child("abstractNumId")["val"];
      for (const Node* const change : number->all("lvlOverride")) {
        if (const Node& level = change->child("lvl"); level.exists()) {
          Levels own = definitions_[list.definition];
          own[index_of(*change)] = level_of(level);
          list.definition = "of list " + std::string((*number)["numId"]);
          definitions_[list.definition] = std::move(own);
        }
        const Node& start = change->child("startOverride");
        if (start.exists()) { list.restarts[index_of(*change)] = number_or(start["val"], 1); }
      }
    }
  }

  /// Returns the label of a list's next item, such as "4.2" or "-"; empty: it has none.
  [[nodiscard]] std::string next_label(const std::string& list, std::size_t level) {
    const auto found = lists_.find(list);
    if (found == lists_.end()) { return ""; }
    level = std::min(level, kLevels - 1);
    Levels& levels = definitions_[found->second.definition];
    Level& own = levels[level];
    own.count = own.count ? *own.count + 1 : own.start;
    if (auto restart = found->second.restarts.extract(level)) { own.count = restart.mapped(); }
    for (std::size_t deeper = level + 1; deeper < kLevels; ++deeper) {
      levels[deeper].count.reset();
    }
    if (own.first == "-") { return own.first; }
    std::string_view pattern = own.pattern;
    std::string label(take_until(pattern, '%'));
    while (!pattern.empty()) {
      const Level& named =
          levels[std::min(static_cast<std::size_t>(pattern[0] - '1'), kLevels - 1)];
      if (!named.first.empty()) {
        label += spelled(named.count.value_or(named.start), named.first);
      }
      pattern.remove_prefix(1);
      label += take_until(pattern, '%');
    }
    return label;
  }

 private:
  static constexpr std::size_t kLevels = 9;
  struct Level {
    std::string first;    // see spelled(); empty: it shows no number
    std::string pattern;  // such as "%1.%2"
    std::int64_t start = 1;
    std::optional<std::int64_t> count = {};
  };
  using Levels = std::array<Level, kLevels>;
  struct List {
    std::string definition;
    std::map<std::size_t, std::int64_t> restarts;  // by level; each applies once
  };

  static std::size_t index_of(const Node& level) {
    return std::min(number_or<std::size_t>(level["ilvl"], 0), kLevels - 1);
  }

  static Level level_of(const Node& level) {
    static const std::map<std::string_view, const char*> kFirsts{{"none", ""},
                                                                 {"bullet", "-"},
                                                                 {"lowerLetter", "a"},
                                                                 {"upperLetter", "A"},
                                                                 {"lowerRoman", "i"},
                                                                 {"upperRoman", "I"},
                                                                 {"chineseCounting", "一"},
                                                                 {"chineseCountingThousand", "一"},
                                                                 {"japaneseCounting", "一"}};
    const auto first = kFirsts.find(level.first("numFmt")["val"]);
    return {first == kFirsts.end() ? "1" : first->second,
            std::string(utf8_prefix(level.child("lvlText")["val"], 100)),
            number_or(level.child("start")["val"], 1)};
  }

  std::map<std::string, Levels> definitions_;
  std::map<std::string, List> lists_;
};

class WordReader {
 public:
  WordReader(const OfficePart& main, TextBuilder& out)
      : main_(main),
        out_(out),
        styles_(main.archive().tree_of(main.first_of("styles", "word/styles.xml"))),
        lists_(main.archive().tree_of(main.first_of("numbering", "word/numbering.xml"))) {}

  void read_all() {
    for (const std::string kind : {"footnote", "endnote", "comment"}) {
      const Node notes =
          main_.archive().tree_of(main_.first_of(kind + "s", "word/" + kind + "s.xml"));
      for (const Node* const note : notes.all(kind)) {
        notes_[kind + "Reference" + std::string((*note)["id"])] = line_of(*note);
      }
    }
    const auto take = [this](const Node& block) {
      read(block);
      for (const std::string& note : std::exchange(due_notes_, {})) { out_.add_paragraph(note); }
      return !out_.is_full();
    };
    main_.archive().parse(
        main_.path(), {[](const Node& it) { return is_among(it.name, "p tbl altChunk"); }, take});
    read_margins();
  }

 private:
  std::string line_of(const Node& element) {
    return out_.line_of([&] { read_content(element); });
  }

  void read_margins() {
    for (const std::string& path : main_.archive().paths()) {
      const bool is_header = path.starts_with("word/header");
      if ((!is_header && !path.starts_with("word/footer")) || !path.ends_with(".xml")) { continue; }
      out_.add_margin(is_header ? "header" : "footer", line_of(main_.archive().tree_of(path)));
    }
  }

  void read_content(const Node& element) {
    for (const Node& child : element.children) { read(child); }
  }

  void read(const Node& element) {
    const std::string& name = element.name;
    // Deleted text, properties, pronunciations, and copies for old programs.
    if (is_among(name, "del moveFrom rt Fallback") || name.ends_with("Pr")) { return; }
    if (name == "p") { return read_paragraph(element); }
    if (name == "r") { return read_run(element); }
    if (name == "tbl") { return read_grid(element); }
    if (is_among(name, "oMath oMathPara")) { return out_.add(formula_text(element)); }
    if (name == "altChunk") { return out_.skip_picture(); }
    read_content(element);
  }

  void read_paragraph(const Node& paragraph) {
    std::vector<const Node*> owners =
        styles_.chain_of(paragraph.child("pPr").child("pStyle")["val"]);
    const auto outer = std::exchange(paragraph_styles_, owners);
    owners.insert(owners.begin(), &paragraph);
    const bool is_deleted = paragraph.child("pPr").child("rPr").child("del").exists();
    const std::string label =
        is_deleted ? ""
                   : lists_.next_label(
                         std::string(property_of(owners, "pPr numPr numId")["val"]),
                         number_or<std::size_t>(property_of(owners, "pPr numPr ilvl")["val"], 0));
    if (label.empty()) { out_.end_paragraph(); }
    if (const unsigned level = heading_level(owners); level > 0) { out_.begin_heading(level); }
    out_.begin_item(label);
    read_content(paragraph);
    out_.begin_item("");
    out_.end_heading();
    if (label.empty()) { out_.end_paragraph(); }
    paragraph_styles_ = outer;
  }

  /// Returns 0 for body text.
  static unsigned heading_level(const std::vector<const Node*>& owners) {
    constexpr unsigned kBodyLevel = 9;
    for (const Node* const owner : owners) {
      const Node& outline = owner->child("pPr").child("outlineLvl");
      const unsigned level = number_or(outline["val"], kBodyLevel);
      if (outline.exists()) { return level < kBodyLevel ? level + 2 : 0; }
      const std::string name = lowered(owner->child("name")["val"]);  // in English, always
      if (name.starts_with("heading ")) { return number_or(name.substr(8), 1U) + 1; }
      if (name == "title") { return 1; }
    }
    return 0;
  }

  [[nodiscard]] TextStyle style_of(const Node& run) const {
    using enum TextStyle::Height;
    std::vector<const Node*> owners = styles_.chain_of(run.child("rPr").child("rStyle")["val"]);
    owners.insert(owners.begin(), &run);
    owners.insert(owners.end(), paragraph_styles_.begin(), paragraph_styles_.end());
    const std::string_view align = property_of(owners, "rPr vertAlign")["val"];
    constexpr int kRaisedHalfPoints = 6;
    const bool is_raised =
        align == "superscript" ||
        number_or(property_of(owners, "rPr position")["val"], 0) >= kRaisedHalfPoints;
    return {.height = is_raised              ? Raised
                      : align == "subscript" ? Lowered
                                             : Level,
            .is_struck = is_on(property_of(owners, "rPr strike")) ||
                         is_on(property_of(owners, "rPr dstrike")),
            .is_hidden = is_on(property_of(owners, "rPr vanish")),
            .font = std::string(property_of(owners, "rPr rFonts")["ascii"])};
  }

  void read_run(const Node& run) {
    const TextStyle style = style_of(run);
    if (style.is_hidden) { return; }
    for (const Node& piece : run.children) {
      const std::string& name = piece.name;
      if (name == "t") { out_.add(piece.content(), style); }
      if (is_among(name, "tab ptab")) { out_.add(" "); }
      if (is_among(name, "br cr")) { out_.end_line(); }
      if (name == "noBreakHyphen") { out_.add("-"); }
      if (name == "sym") { read_symbol(piece, style); }
      if (name == "ruby") { read_content(piece); }
      if (name == "fldChar") { read_field(piece); }
      if (name.ends_with("Reference")) { refer_to(piece); }
      if (is_among(name, "drawing pict object AlternateContent")) { read_shapes(piece); }
    }
  }

  void read_symbol(const Node& symbol, TextStyle style) {
    std::string sign;
    const auto code = number_or<std::uint16_t>(symbol["char"], 0, 16);
    append_character(sign, code <= 0xFF ? 0xF000U + code : code);
    style.font = symbol["font"];
    out_.add(sign, style);
  }

  /// Adds the state of an old form's box or list, which has no text.
  void read_field(const Node& field) {
    if (const Node& box = field.first("checkBox"); box.exists()) {
      const bool is_set = is_on(box.child(box.child("checked").exists() ? "checked" : "default"));
      out_.add(is_set ? " ☑ " : " ☐ ");
    }
    const std::vector<const Node*> entries = field.all("listEntry");
    const auto chosen = number_or<std::size_t>(field.first("result")["val"], 0);
    if (chosen < entries.size()) { out_.add(" " + std::string((*entries[chosen])["val"]) + " "); }
  }

  void read_shapes(const Node& element) {
    const Node& shapes = element.name == "AlternateContent" ? element.child("Choice") : element;
    const std::vector<const Node*> boxes = shapes.all("txbxContent");
    for (const Node* const box : boxes) { read_content(*box); }
    if (element.name == "object" || shapes.first("imagedata").exists()) {
      return out_.skip_picture();
    }
    if (boxes.empty()) { read_drawing(shapes, main_, out_); }
  }

  void refer_to(const Node& reference) {
    const std::string note =
        std::exchange(notes_[reference.name + std::string(reference["id"])], {});
    if (note.empty()) { return; }
    if (reference.name == "commentReference") { return due_notes_.push_back("Comment: " + note); }
    const std::string mark = "[" + std::to_string(++marks_) + "]";
    out_.add(mark);
    due_notes_.push_back(mark + " " + note);
  }

  void read_grid(const Node& table) {
    MarkupTable grid;
    for (const Node* const row : table.all("tr")) {
      const Node& format = row->child("trPr");
      if (format.child("del").exists()) { continue; }
      std::vector<MarkupCell>& cells = grid.rows.emplace_back();
      if (is_on(format.child("gridBefore"))) {
        cells.push_back({.columns = span_in(format.child("gridBefore")["val"])});
      }
      for (const Node* const cell : row->all("tc")) {
        const Node& merge = cell->child("tcPr").child("vMerge");
        cells.push_back({.node = cell,
                         .columns = span_in(cell->child("tcPr").child("gridSpan")["val"]),
                         .continues = merge.exists() && merge["val"] != "restart"});
      }
      if (is_on(format.child("tblHeader")) && grid.marked_rows + 1 == grid.rows.size()) {
        ++grid.marked_rows;
      }
    }
    read_table(
        grid, [this](const Node& cell) { read_content(cell); }, out_);
  }

  const OfficePart& main_;
  TextBuilder& out_;
  WordStyles styles_;
  WordLists lists_;
  std::vector<const Node*> paragraph_styles_;
  std::map<std::string, std::string> notes_;  // by keys such as "footnoteReference2"
  std::vector<std::string> due_notes_;
  std::size_t marks_ = 0;
};

}  // namespace

void read_docx(const OfficePart& main, TextBuilder& out) { WordReader(main, out).read_all(); }

}  // namespace murmur::extract
