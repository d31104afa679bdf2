// Texts, workbooks and slides of OpenDocument (ODF 1.3).

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/numbers.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/formats.h"
#include "documents/markup/number_format.h"
#include "documents/text/characters.h"
#include "documents/text/marks.h"

namespace murmur::extract {
namespace {

std::size_t repeats_in(const Node& element, std::string_view attribute) {
  return std::max(number_or<std::uint32_t>(element[attribute], 1), 1U);
}

bool is_collapsed(const Node& line) { return is_among(line["visibility"], "collapse filter"); }

/// Returns what a cell holds, as in Source::values.
std::string stored_in(const Node& cell) {
  if (const auto date = cell.find("date-value")) {
    std::string digits(date->substr(0, date->find('T')));
    std::erase(digits, '-');
    return static_cast<char>(document::Stored::Day) + std::to_string(number_or(digits, 0U));
  }
  if (std::string_view time = cell["time-value"]; contains(time, "PT")) {  // PT07H30M00S
    const double sign = take_until(time, 'T').starts_with('-') ? -1 : 1;
    double seconds = 0;
    for (const char unit : {'H', 'M', 'S'}) {
      seconds = (60 * seconds) +
                (time.find(unit) == time.npos ? 0 : number_or(take_until(time, unit), 0.0));
    }
    return stored_value(sign * seconds / 86'400, "[h]", false);
  }
  const std::optional<double> number = as_number<double>(cell["value"]);
  if (!number || !is_among(cell["value-type"], "float currency percentage")) { return {}; }
  return stored_value(*number, cell["value-type"] == "percentage" ? "0%" : "", false);
}

/// The numbers of a list's levels.
struct OpenList {
  std::string style;
  std::array<std::int64_t, 10> counts{};  // 0: it has had no item
};

class OpenReader {
 public:
  OpenReader(Archive& archive, const TakeSheet& take, TextBuilder& out)
      : archive_(archive),
        take_(take),
        out_(out) {}

  void read_all() {
    const Node common = archive_.tree_of("styles.xml");
    for (const Node* const style : common.all("style list-style outline-style")) { learn(*style); }
    const auto is_piece = [this](const Node& element) {
      is_workbook_ = is_workbook_ || element.name == "spreadsheet";
      if (is_workbook_ && element.name == "table") { begin_sheet(element); }
      if (is_workbook_) {
        return is_among(element.name, "table-row table-column shapes tracked-changes");
      }
      return is_among(element.name, "style list-style p h list table page frame tracked-changes");
    };
    archive_.parse("content.xml", {is_piece, [this](const Node& piece) { return take(piece); }});
    end_sheet();
    if (uncomputed_ > 0) { out_.note(say("cells_not_computed", uncomputed_)); }
    if (is_workbook_) { return; }
    for (const Node* const margin : common.all("header footer")) {
      out_.add_margin(margin->name, line_of(*margin, {}));
    }
  }

 private:
  bool take(const Node& piece) {
    if (is_among(piece.name, "style list-style")) {
      learn(piece);
    } else if (piece.name == "table-row") {
      add_row(piece);
    } else if (piece.name == "table-column") {
      if (sheet_name_ && is_collapsed(piece)) { sheet_.has_hidden_column = true; }
      const std::size_t count =
          std::min<std::size_t>(repeats_in(piece, "number-columns-repeated"), 1024);
      if (column_styles_.size() < 1024) {
        column_styles_.insert(column_styles_.end(), count,
                              std::string(piece["default-cell-style-name"]));
      }
    } else if (piece.name == "shapes") {
      due_notes_.push_back(line_of(piece, {}));
    } else {
      read(piece, {});
      add_due_notes();
    }
    return !out_.is_full() && !sheet_.is_full();
  }

  void add_due_notes() {
    for (const std::string& note : std::exchange(due_notes_, {})) { out_.add_paragraph(note); }
  }

  void learn(const Node& style) {
    auto& known = style.name == "style" ? styles_ : list_styles_;
    known[style.name == "outline-style" ? "" : std::string(style["name"])] = style;
  }

  [[nodiscard]] TextStyle styled(std::string_view name, TextStyle style, int depth = 0) const {
    using enum TextStyle::Height;
    const auto found = styles_.find(name);
    if (found == styles_.end() || depth > 20) { return style; }
    style = styled(found->second["parent-style-name"], std::move(style), depth + 1);
    const Node& looks = found->second.child("text-properties");
    if (const auto line = looks.find("text-line-through-style")) {
      style.is_struck = line != "none";
    }
    if (const auto display = looks.find("display")) { style.is_hidden = display == "none"; }
    if (const auto font = looks.find("font-name")) {
      style.font = font->substr(0, font->find_last_not_of("0123456789") + 1);  // as in "Symbol1"
    }
    if (const auto place = looks.find("text-position")) {
      const double rise = place->starts_with("super") ? 1
                          : place->starts_with("sub") ? -1
                                                      : number_or(*place, 0.0);
      style.height = rise > 0 ? Raised : rise < 0 ? Lowered : Level;
    }
    return style;
  }

  std::string line_of(const Node& element, const TextStyle& style) {
    return out_.line_of([&] { read_content(element, style); });
  }

  void read_content(const Node& element, const TextStyle& style) {
    for (const Node& child : element.children) { read(child, style); }
  }

  void read(const Node& node, const TextStyle& outer) {
    const std::string& name = node.name;
    if (name.empty()) { return out_.add(node.text, outer); }
    if (is_among(name,
                 "tracked-changes ruby-text title desc number binary-data forms creator date "
                 "creator-initials date-string covered-table-cell")) {
      return;
    }
    const TextStyle style = styled(node["style-name"], outer);
    if (is_among(name, "p h")) { return read_paragraph(node, style); }
    if (is_among(name, "s tab")) { return out_.add(" "); }
    if (name == "line-break") { return out_.end_line(); }
    if (name == "list") { return read_list(node, style); }
    if (name == "table") { return read_grid(node); }
    if (name == "frame") { return read_frame(node); }
    if (name == "math") { return out_.add(formula_text(node)); }
    if (name == "annotation") { return due_notes_.push_back("Comment: " + line_of(node, {})); }
    if (name == "note") {
      const std::string mark = "[" + node.child("note-citation").content() + "]";
      out_.add(mark);
      return due_notes_.push_back(mark + " " + line_of(node.child("note-body"), {}));
    }
    if (name == "notes") {
      const std::string text = line_of(node, {});
      if (!text.empty()) { due_notes_.push_back("Speaker's notes: " + text); }
      return;
    }
    if (name == "page") { out_.begin_page(); }
    read_content(node, style);
  }

  void read_paragraph(const Node& paragraph, const TextStyle& style) {
    const bool is_item = depth_ > 0;
    if (!is_item) { out_.end_paragraph(); }
    if (paragraph.name == "h") {
      const unsigned level = std::max(number_or(paragraph["outline-level"], 1U), 1U);
      out_.begin_heading(level);
      if (!is_item && paragraph["is-list-header"] != "true") {
        out_.begin_item(next_label(outline_, level, paragraph));
      }
    }
    read_content(paragraph, style);
    out_.begin_item("");
    if (paragraph.name == "h") { out_.end_heading(); }
    if (!is_item) { out_.end_paragraph(); }
  }

  std::string next_label(OpenList& list, std::size_t level, const Node& item) {
    level = std::min(level, list.counts.size());
    const auto style_at = [&](std::size_t wanted) -> const Node& {
      const Node& all = list_styles_[list.style];
      const auto found = std::ranges::find(all.children, std::to_string(wanted),
                                           [](const Node& it) { return it["level"]; });
      return found == all.children.end() ? all : *found;
    };
    const Node& own = style_at(level);
    std::int64_t& count = list.counts[level - 1];
    count = count == 0 ? number_or(own["start-value"], 1) : count + 1;
    if (item.find("start-value")) { count = number_or(item["start-value"], 1); }
    std::fill(list.counts.begin() + level, list.counts.end(), 0);
    if (!own.find("num-format")) { return &list == &outline_ ? "" : "-"; }
    if (own["num-format"].empty()) { return ""; }
    std::string label(own["num-prefix"]);
    for (auto i = level - std::min(repeats_in(own, "display-levels"), level) + 1; i <= level; ++i) {
      label += spelled(std::max<std::int64_t>(list.counts[i - 1], 1), style_at(i)["num-format"]);
      label += i < level ? "." : own["num-suffix"];
    }
    return label;
  }

  void read_list(const Node& list, const TextStyle& style) {
    if (depth_ == 0) {
      const std::string name(list["style-name"]);
      const auto earlier = lists_.find(list.find("continue-list").value_or(name));
      const bool continues = list.find("continue-list") || list["continue-numbering"] == "true";
      list_ = continues && earlier != lists_.end() ? earlier->second : OpenList();
      list_.style = name;
    }
    ++depth_;
    for (const Node& item : list.children) {
      const bool has_label = item.child("p").exists() || item.child("h").exists();
      if (item.name == "list-item" && has_label) {
        out_.begin_item(next_label(list_, depth_, item));
      }
      read_content(item, style);
    }
    if (--depth_ > 0) { return; }
    for (const char* key : {"style-name", "id", "continue-list"}) {
      lists_[std::string(list[key])] = list_;
    }
  }

  /// A frame holds one thing in several forms, the best first.
  void read_frame(const Node& frame) {
    const Node& object = frame.child("object");
    if (object.exists()) {
      const Node inner = archive_.tree_of(linked_path("", object["href"]) + "/content.xml");
      const Node& math = inner.name == "math" ? inner : object.child("math");
      if (math.exists()) { return out_.add(formula_text(math)); }
      const Node& values = inner.first("chart").child("table");
      if (!values.exists() || is_workbook_) { return out_.skip_picture(); }
      out_.add_paragraph("Chart: " + inner.first("title").content());
      return read_grid(values);
    }
    if (frame.child("table").exists()) { return read_grid(frame.child("table")); }
    if (!frame.child("text-box").exists()) { return out_.skip_picture(); }
    const std::size_t depth = std::exchange(depth_, 0);
    if (frame["class"] == "title") { out_.begin_heading(1); }
    if (frame["class"] != "page-number") { read_content(frame.child("text-box"), {}); }
    if (frame["class"] == "title") { out_.end_heading(); }
    depth_ = depth;
  }

  void read_grid(const Node& table) {
    MarkupTable grid{.marked_rows = table.child("table-header-rows").all("table-row").size()};
    for (const Node* const row : table.all("table-row")) {
      std::vector<MarkupCell>& cells = grid.rows.emplace_back();
      for (const Node* const cell : row->all("table-cell covered-table-cell")) {
        if (cell->name != "table-cell") { continue; }
        cells.insert(cells.end(), span_in((*cell)["number-columns-repeated"]),
                     {cell, span_in((*cell)["number-columns-spanned"]),
                      span_in((*cell)["number-rows-spanned"])});
      }
    }
    const std::size_t depth = std::exchange(depth_, 0);
    read_table(
        grid, [this](const Node& cell) { read_content(cell, {}); }, out_);
    depth_ = depth;
  }

  void begin_sheet(const Node& table) {
    end_sheet();
    const auto style = styles_.find(table["style-name"]);
    if (style != styles_.end() && style->second.child("table-properties")["display"] == "false") {
      return out_.note(say("sheet_hidden", table["name"]));
    }
    sheet_name_ = table["name"];
  }

  void end_sheet() {
    if (sheet_name_) { take_(*sheet_name_, std::exchange(sheet_, {})); }
    add_due_notes();
    sheet_name_.reset();
    column_styles_.clear();
    row_ = 0;
  }

  void add_row(const Node& row) {
    const std::size_t rows = repeats_in(row, "number-rows-repeated");
    std::size_t column = 0;
    for (const Node& cell : row.children) {
      if (!cell.exists() || !sheet_name_) { continue; }
      const std::size_t columns = repeats_in(cell, "number-columns-repeated");
      const std::string_view look =
          cell.find("style-name")
              .value_or(column < column_styles_.size() ? std::string_view(column_styles_[column])
                                                       : "");
      std::string text = cell.name == "table-cell" ? line_of(cell, styled(look, {})) : "";
      if (cell.children.empty()) { text = cell.find("date-value").value_or(cell["value"]); }
      if (text.empty() && cell.find("formula") && cell.children.empty()) { ++uncomputed_; }
      // Excel stores an error as the number 0. "###" only says that the column is too narrow.
      const bool is_error = cell["value"] == "0" && text.starts_with('#') &&
                            text.find_first_not_of("#0") != text.npos;
      const std::string stored = is_error || text.starts_with("[struck") ? "" : stored_in(cell);
      if (text.empty() && !stored.empty()) { text = cell["value"]; }  // its format hides it
      sheet_.merge({row_, column, repeats_in(cell, "number-rows-spanned"),
                    repeats_in(cell, "number-columns-spanned")});
      for (std::size_t i = 0; i < rows * columns && !text.empty() && !sheet_.is_full(); ++i) {
        sheet_.set(row_ + i / columns, column + i % columns, text, stored);
        if (is_collapsed(row)) { sheet_.hidden_rows.insert(row_ + (i / columns)); }
      }
      column += columns;
    }
    row_ += rows;
  }

  Archive& archive_;
  const TakeSheet& take_;
  TextBuilder& out_;
  std::map<std::string, Node, std::less<>> styles_;
  std::map<std::string, Node, std::less<>> list_styles_;  // that of the headings has no name
  std::vector<std::string> due_notes_;

  OpenList outline_;
  OpenList list_;
  std::size_t depth_ = 0;                               // of the open lists
  std::map<std::string, OpenList, std::less<>> lists_;  // that have ended, by style and by id

  bool is_workbook_ = false;
  std::optional<std::string> sheet_name_;  // empty: the sheet is hidden
  Grid sheet_;
  std::vector<std::string> column_styles_;
  std::size_t row_ = 0;
  std::size_t uncomputed_ = 0;
};

}  // namespace

void read_open_document(Archive& archive, const TakeSheet& take, TextBuilder& out) {
  OpenReader(archive, take, out).read_all();
}

}  // namespace murmur::extract
