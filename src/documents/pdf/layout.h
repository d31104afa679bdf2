#pragma once

#include <string>
#include <vector>

#include "documents/pdf/page.h"
#include "documents/pdf/wrapping.h"

namespace murmur::extract {

/// A paragraph, or a row of a table.
struct PdfParagraph {
  std::vector<std::string> cells;  ///< one unless it is a row; a line feed is a break on purpose
  float size = 0;                  ///< of its letters
};

/// Returns a page's paragraphs in reading order. Poppler finds the columns of prose, but it also
/// lists a table column by column; this puts the rows together again.
[[nodiscard]] std::vector<PdfParagraph> paragraphs_of(PdfPage page, const LineJoiner& joiner);

}  // namespace murmur::extract
