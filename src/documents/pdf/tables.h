#pragma once

#include <cstddef>
#include <vector>

#include "documents/pdf/layout.h"
#include "documents/text/grid.h"

// A PDF has no cells, only texts at places. This finds the row and the column of each.
namespace murmur::extract {

/// Texts side by side, from left to right.
using PdfRow = std::vector<PdfLine>;
using PdfRows = std::vector<PdfRow>;

/// Returns the lines that are level with each other, from the top.
[[nodiscard]] PdfRows rows_of(std::vector<PdfLine> lines);

/// Returns the lines from the top, as several tables if a gap parts rows with other columns.
[[nodiscard]] std::vector<PdfRows> tables_of(std::vector<PdfLine> lines);

/// Returns whether `next`, such as the top of the next page, goes on with a table's rows.
[[nodiscard]] bool continues_table(const PdfRows& table, const PdfRows& next);

/// Returns the pieces of one table as grids with the same columns.
[[nodiscard]] std::vector<Grid> grids_of(const std::vector<const PdfRows*>& pieces,
                                         const LineJoiner& joiner);

}  // namespace murmur::extract
