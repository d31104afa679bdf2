#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "documents/markup/archive.h"
#include "documents/markup/tree.h"
#include "documents/text/grid.h"
#include "documents/text/text_builder.h"

// The readers of the formats that are markup. Each adds what a person sees of a file to `out`.
namespace murmur::extract {

/// Returns whether a text begins as a whole web page does.
[[nodiscard]] bool looks_like_html(std::string_view text);
/// Adds the text that a browser shows without scripts. Requires UTF-8.
void read_html(std::string_view page, TextBuilder& out);
void read_epub(Archive& archive, TextBuilder& out);

/// The text is that with all tracked changes accepted. Footnotes and comments follow their
/// paragraph or table, and headers and footers come last. The file does not hold its pages.
void read_docx(const OfficePart& main, TextBuilder& out);
/// Each slide is a page, with its speaker's notes.
void read_pptx(const OfficePart& main, TextBuilder& out);

/// Gets each visible sheet of a workbook, with its cells as they are shown.
using TakeSheet = std::function<void(const std::string& name, Grid grid)>;
void read_xlsx(const OfficePart& main, const TakeSheet& take, TextBuilder& out);
/// Reads a text, a workbook or slides of OpenDocument.
void read_open_document(Archive& archive, const TakeSheet& take, TextBuilder& out);

// The pieces that formats share.

/// Adds Office's shapes, pictures, charts and diagrams, which stand in `part`.
void read_drawing(const Node& drawing, const OfficePart& part, TextBuilder& out);

/// Returns a formula of MathML or of Office in one line, such as "(a+b)/2".
[[nodiscard]] std::string formula_text(const Node& formula);

struct MarkupCell {
  const Node* node = nullptr;
  std::size_t columns = 1;
  std::size_t rows = 1;
  bool continues = false;  ///< it is merged with the cell above it
};
struct MarkupTable {
  std::vector<std::vector<MarkupCell>> rows;  ///< without cells that an earlier one covers
  std::size_t marked_rows = 0;                ///< see Grid
};
/// Adds a table, whose cells `read` adds. One that only lays out a page gives its cells' content.
void read_table(const MarkupTable& table, const std::function<void(const Node&)>& read,
                TextBuilder& out);
/// Returns the number of rows or columns in an attribute, within bounds.
[[nodiscard]] std::size_t span_in(std::string_view attribute);

}  // namespace murmur::extract
