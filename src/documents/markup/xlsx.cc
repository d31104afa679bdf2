#include <algorithm>
#include <map>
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

struct CellPlace {
  std::size_t row = 0;
  std::size_t column = 0;
};

/// Reads a name such as "AB12". Takes from `usual` what it lacks.
CellPlace place_named(std::string_view name, CellPlace usual = {}) {
  constexpr std::size_t kLettersMax = 3;
  const std::size_t letters = std::min(name.find_first_of("0123456789"), name.size());
  if (letters == 0 || letters > kLettersMax) { return usual; }
  std::size_t column = 0;
  for (const char letter : name.substr(0, letters)) {
    column = 26 * column + static_cast<unsigned char>(letter) % 32;
  }
  const auto row = number_or<std::uint32_t>(name.substr(letters), 0);
  return {row > 0 ? row - 1 : usual.row, std::max<std::size_t>(column, 1) - 1};
}

/// Decodes the characters that a workbook writes like "_x000D_".
std::string unescaped(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const bool may_be_code = text.starts_with("_x") && text.size() > 6 && text[6] == '_';
    const auto code = may_be_code ? as_number<std::uint16_t>(text.substr(2, 4), 16) : std::nullopt;
    code ? append_character(plain, *code) : plain.push_back(text[0]);
    text.remove_prefix(code ? 7 : 1);
  }
  return plain;
}

TextStyle style_of_font(const Node& font) {
  using enum TextStyle::Height;
  const Node& strike = font.child("strike");
  const std::string_view align = font.child("vertAlign")["val"];
  return {.height = align == "superscript" ? Raised
                    : align == "subscript" ? Lowered
                                           : Level,
          .is_struck = strike.exists() && !is_among(strike["val"], "0 false"),
          .font = std::string(font.child(font.name == "font" ? "name" : "rFont")["val"])};
}

/// Returns whether TextBuilder::line_of() would leave a text as it is. That holds for most cells.
bool is_plain(std::string_view text, const TextStyle& style) {
  const auto is_letter = [](unsigned char c) {
    return c >= ' ' && c != 0x7F && c != 0xC2 && c < 0xE0;
  };
  return style.height == TextStyle::Height::Level && !style.is_struck && !style.is_hidden &&
         std::ranges::all_of(text, is_letter) && trimmed(text) == text && !text.contains("  ") &&
         (style.font.empty() || sign_font(style.font) == SignFont::None);
}

class WorkbookReader {
 public:
  WorkbookReader(const OfficePart& main, TextBuilder& out) : main_(main), out_(out) {}

  void read_all(const TakeSheet& take) {
    const Node book = main_.tree();
    from_1904_ = is_among(book.child("workbookPr")["date1904"], "1 true");
    is_uncomputed_ = is_among(book.child("calcPr")["fullCalcOnLoad"], "1 true");
    read_styles(main_.archive().tree_of(main_.first_of("styles", "xl/styles.xml")));
    const auto keep = [this](const Node& text) {
      texts_.push_back(text_of(text));
      return true;
    };
    main_.archive().parse(main_.first_of("sharedStrings", "xl/sharedStrings.xml"),
                          {[](const Node& it) { return it.name == "si"; }, keep});
    for (const Node* const sheet : book.child("sheets").all("sheet")) {
      const std::string name((*sheet)["name"]);
      if (is_among((*sheet)["state"], "hidden veryHidden")) {
        out_.note(say("sheet_hidden", name));
      } else if (!out_.is_full()) {
        const OfficePart part(main_.archive(), main_.path_of((*sheet)["r:id"]));
        take(name, grid_of(part));
        read_beside_cells(part);
      }
    }
    if (uncomputed_ > 0) { out_.note(say("cells_not_computed", uncomputed_)); }
  }

 private:
  struct Look {
    std::string format;
    TextStyle style;
  };

  void read_styles(const Node& styles) {
    std::map<unsigned, std::string_view> formats;
    for (const Node* const format : styles.child("numFmts").all("numFmt")) {
      formats[number_or((*format)["numFmtId"], 0U)] = (*format)["formatCode"];
    }
    const std::vector<const Node*> fonts = styles.child("fonts").all("font");
    for (const Node* const look : styles.child("cellXfs").all("xf")) {
      const unsigned id = number_or((*look)["numFmtId"], 0U);
      const auto font = number_or<std::size_t>((*look)["fontId"], 0);
      looks_.push_back({std::string(formats.contains(id) ? formats[id] : built_in_format(id)),
                        font < fonts.size() ? style_of_font(*fonts[font]) : TextStyle()});
    }
  }

  std::string text_of(const Node& runs) {
    if (runs.children.size() == 1 && runs.children[0].name == "t") {
      if (std::string text = unescaped(runs.children[0].content()); is_plain(text, {})) {
        return text;
      }
    }
    return out_.line_of([&] {
      for (const Node& run : runs.children) {
        if (!is_among(run.name, "t r")) { continue; }
        const std::string text =
            cleaned(unescaped((run.name == "t" ? run : run.child("t")).content()));
        TextStyle style = style_of_font(run.child("rPr"));
        style.is_verbatim = true;
        out_.add(text, style);
      }
    });
  }

  void add_cell(const Node& cell, CellPlace place, Grid& grid) {
    const std::string_view type = cell["t"];
    const auto index = number_or<std::size_t>(cell["s"], 0);
    const Look plain;
    const Look& look = index < looks_.size() ? looks_[index] : plain;
    std::string value = cell.child("v").content();
    std::string stored;
    if (value.empty() && type != "str" && cell.child("f").exists()) { ++uncomputed_; }
    if (type == "s") {
      const auto shared = number_or(value, texts_.size());
      value = shared < texts_.size() ? texts_[shared] : "";
    } else if (type == "inlineStr") {
      value = text_of(cell.child("is"));
    } else if (type == "b") {
      value = value == "1" ? "TRUE" : "FALSE";
    } else if (const auto number = as_number<double>(value); number && is_among(type, " n")) {
      value = shown_number(*number, look.format, from_1904_);
      if (trimmed(value).empty()) { value = shown_number(*number, "General", from_1904_); }
      stored = stored_value(*number, look.format, from_1904_);
    }
    if (!is_plain(value, look.style)) {
      value = out_.line_of([&] { out_.add(value, look.style); });
    }
    // Struck numbers get no value, so a calculation leaves them out and says so.
    grid.set(place.row, place.column, std::move(value), look.style.is_struck ? "" : stored);
  }

  /// Programs that cannot calculate store 0, and ask the spreadsheet to do it. Such a 0 is a result
  /// only if another formula of its column has one.
  struct Formulas {
    std::vector<std::size_t> zero_rows;
    bool has_result = false;
  };

  void add_zeros(const std::map<std::size_t, Formulas>& columns, Grid& grid) {
    for (const auto& [column, formulas] : columns) {
      if (!formulas.has_result) {
        uncomputed_ += formulas.zero_rows.size();
        continue;
      }
      for (const std::size_t row : formulas.zero_rows) { grid.set(row, column, "0"); }
    }
  }

  Grid grid_of(const OfficePart& sheet) {
    Grid grid;
    std::map<std::size_t, Formulas> formulas;
    std::size_t next_row = 0;
    const auto take = [&](const Node& piece) {
      const bool is_hidden = is_among(piece["hidden"], "1 true");
      if (piece.name == "col") {
        grid.has_hidden_column = grid.has_hidden_column || is_hidden;
        return true;
      }
      if (piece.name == "mergeCell") {
        std::string_view range = piece["ref"];
        const CellPlace first = place_named(take_until(range, ':'));
        const CellPlace last = place_named(range, first);
        if (last.row < first.row || last.column < first.column) { return true; }
        grid.merge(
            {first.row, first.column, last.row - first.row + 1, last.column - first.column + 1});
        return true;
      }
      const auto number = number_or<std::uint32_t>(piece["r"], 0);
      CellPlace place{number > 0 ? number - 1 : next_row};
      next_row = place.row + 1;
      for (const Node* const cell : piece.all("c")) {
        place = place_named((*cell)["r"], place);
        const std::string result =
            is_uncomputed_ && cell->child("f").exists() ? cell->child("v").content() : "";
        if (result == "0") {
          formulas[place.column].zero_rows.push_back(place.row);
        } else if (!cell->children.empty()) {
          if (!result.empty()) { formulas[place.column].has_result = true; }
          add_cell(*cell, place, grid);
        }
        ++place.column;
      }
      if (is_hidden && place.row < grid.rows().size()) { grid.hidden_rows.insert(place.row); }
      return !grid.is_full();
    };
    sheet.archive().require(sheet.path());
    sheet.archive().parse(
        sheet.path(),
        {[](const Node& it) { return is_among(it.name, "col row mergeCell"); }, take});
    add_zeros(formulas, grid);
    return grid;
  }

  void read_beside_cells(const OfficePart& sheet) {
    const Node comments = sheet.archive().tree_of(sheet.first_of("comments"));
    for (const Node* const comment : comments.all("comment")) {
      out_.add_paragraph("Comment on " + std::string((*comment)["ref"]) + ": " +
                         text_of(comment->child("text")));
    }
    for (const std::string& path : sheet.paths_of("drawing")) {
      const OfficePart drawing(sheet.archive(), path);
      read_drawing(drawing.tree(), drawing, out_);
    }
  }

  const OfficePart& main_;
  TextBuilder& out_;
  bool from_1904_ = false;
  bool is_uncomputed_ = false;
  std::vector<Look> looks_;
  std::vector<std::string> texts_;  // that cells share
  std::size_t uncomputed_ = 0;
};

}  // namespace

void read_xlsx(const OfficePart& main, const TakeSheet& take, TextBuilder& out) {
  WorkbookReader(main, out).read_all(take);
}

}  // namespace murmur::extract
