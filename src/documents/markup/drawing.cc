// Office's shapes (DrawingML), of which slides consist.

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/numbers.h"
#include "documents/markup/formats.h"
#include "documents/markup/number_format.h"
#include "documents/text/characters.h"
#include "documents/text/marks.h"

namespace murmur::extract {
namespace {

TextStyle style_of_run(const Node& format, std::string_view text) {
  using enum TextStyle::Height;
  const int baseline = number_or(format["baseline"], 0);
  const bool is_sign = first_character(text) >= 0xF000 && first_character(text) <= 0xF0FF;
  return {.height = baseline > 0   ? Raised
                    : baseline < 0 ? Lowered
                                   : Level,
          .is_struck = is_among(format["strike"], "sngStrike dblStrike"),
          .font = std::string(format.child(is_sign ? "sym" : "latin")["typeface"])};
}

/// `type` is like "romanUcPeriod".
std::string label_of_type(std::string_view type, std::int64_t number) {
  const std::string_view firsts = type.starts_with("alpha")   ? "aA"
                                  : type.starts_with("roman") ? "iI"
                                                              : "11";
  return spelled(number, firsts.substr(contains(type, "Uc") ? 1 : 0, 1)) +
         (contains(type, "Paren") ? ")" : ".");
}

void read_shape_text(const Node& body, TextBuilder& out) {
  std::array<std::int64_t, 9> counts{};
  for (const Node* const paragraph : body.all("p")) {
    const Node& format = paragraph->child("pPr");
    const std::size_t level = std::min(number_or<std::size_t>(format["lvl"], 0), counts.size() - 1);
    const Node& numbering = format.child("buAutoNum");
    if (paragraph->content().empty()) { continue; }
    std::fill(counts.begin() + level + (numbering.exists() ? 1 : 0), counts.end(), 0);
    const std::int64_t first = number_or(numbering["startAt"], 1);
    out.begin_item(numbering.exists() ? label_of_type(numbering["type"], first + counts[level]++)
                                      : "");
    for (const Node* const run : paragraph->all("r fld br oMath oMathPara")) {
      const std::string text = run->child("t").content();
      if (run->name == "br") { out.end_line(); }
      run->name.starts_with("oMath") ? out.add(formula_text(*run))
                                     : out.add(text, style_of_run(run->child("rPr"), text));
    }
    out.begin_item("");
  }
}

void read_shape_table(const Node& table, TextBuilder& out) {
  MarkupTable grid;
  for (const Node* const row : table.all("tr")) {
    grid.rows.emplace_back();
    for (const Node* const cell : row->all("tc")) {
      if (is_among((*cell)["hMerge"], "1 true") || is_among((*cell)["vMerge"], "1 true")) {
        continue;
      }
      grid.rows.back().push_back({cell, span_in((*cell)["gridSpan"]), span_in((*cell)["rowSpan"])});
    }
  }
  read_table(
      grid, [&out](const Node& cell) { read_shape_text(cell, out); }, out);
}

/// Adds the values that a chart shows, with a column for each series.
void read_chart(const Node& chart, TextBuilder& out) {
  Grid grid;
  grid.marked_rows = 1;
  std::size_t column = 0;
  const auto fill = [&](const Node& values) {
    const std::string format = values.first("formatCode").content();
    const Node& count = values.first("ptCount");
    const bool has_numbers = values.first("numCache").exists();
    std::vector<const Node*> levels = values.all("lvl");  // as quarters, and then their years
    if (levels.empty()) { levels.push_back(&values); }
    for (auto level = levels.rbegin(); level != levels.rend(); ++level, ++column) {
      const std::vector<const Node*> points = (*level)->all("pt");
      const auto row_of = [&](std::size_t i) {
        return number_or<std::uint32_t>(i < points.size() ? (*points[i])["idx"] : count["val"], 0) +
               std::size_t{1};
      };
      for (std::size_t i = 0; i < points.size(); ++i) {
        std::string text = points[i]->content();
        const auto number = has_numbers ? as_number<double>(text) : std::nullopt;
        grid.set(row_of(i), column,
                 number ? shown_number(*number, format, false) : std::move(text));
        if (*level != levels.front() && row_of(i + 1) > row_of(i)) {
          grid.merge({row_of(i), column, row_of(i + 1) - row_of(i), 1});
        }
      }
    }
  };
  std::string last_names = "\n";
  for (const Node* const series : chart.all("ser")) {
    const Node& names = series->child(series->child("cat").exists() ? "cat" : "xVal");
    if (std::exchange(last_names, names.content()) != names.content()) { fill(names); }
    grid.set(0, column, series->child("tx").first("v").content());
    fill(series->child(series->child("val").exists() ? "val" : "yVal"));
    if (series->child("bubbleSize").exists()) {
      grid.set(0, column, "size");
      fill(series->child("bubbleSize"));
    }
  }
  if (grid.rows().size() < 2) { return out.skip_picture(); }
  out.end_paragraph();
  out.add("Chart:");
  for (const Node* const title : chart.all("title")) { read_shape_text(*title, out); }
  out.add_table(std::move(grid));
}

std::string_view role_of(const Node& shape) { return shape.child("nvSpPr").first("ph")["type"]; }

}  // namespace

void read_drawing(const Node& drawing, const OfficePart& part, TextBuilder& out) {
  for (const Node* const shape : drawing.all("sp pic tbl chart relIds oleObj Fallback")) {
    if (shape->name == "tbl") { read_shape_table(*shape, out); }
    if (is_among(shape->name, "pic oleObj")) { out.skip_picture(); }
    if (shape->name == "chart") {
      read_chart(part.archive().tree_of(part.path_of((*shape)["r:id"])), out);
    }
    const bool is_diagram = shape->name == "relIds";
    const bool is_apart = is_among(role_of(*shape), "title ctrTitle sldNum");
    if (!is_diagram && (shape->name != "sp" || is_apart)) { continue; }
    out.end_paragraph();
    is_diagram ? read_shape_text(part.archive().tree_of(part.path_of((*shape)["r:dm"])), out)
               : read_shape_text(*shape, out);
    out.end_paragraph();
  }
}

void read_pptx(const OfficePart& main, TextBuilder& out) {
  const Node presentation = main.tree();
  for (const Node* const entry : presentation.child("sldIdLst").all("sldId")) {
    const OfficePart part(main.archive(), main.path_of((*entry)["r:id"]));
    main.archive().require(part.path());
    const Node slide = part.tree();
    out.begin_page();
    for (const Node* const shape : slide.all("sp Fallback")) {
      if (!is_among(role_of(*shape), "title ctrTitle")) { continue; }
      out.begin_heading(1);
      read_shape_text(*shape, out);
      out.end_heading();
    }
    read_drawing(slide, part, out);
    const Node notes = main.archive().tree_of(part.first_of("notesSlide"));
    for (const Node* const shape : notes.all("sp")) {
      if (role_of(*shape) != "body") { continue; }
      const std::string text = out.line_of([&] { read_shape_text(*shape, out); });
      if (!text.empty()) { out.add_paragraph("Speaker's notes: " + text); }
    }
    const Node comments = main.archive().tree_of(part.first_of("comments"));
    for (const Node* const comment : comments.all("text txBody")) {
      out.add_paragraph("Comment: " + comment->content());
    }
    if (out.is_full()) { return; }
  }
}

}  // namespace murmur::extract
