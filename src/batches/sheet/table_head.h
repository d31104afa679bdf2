#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "batches/sheet/record.h"
#include "platform/csv.h"

namespace murmur::sheet {

/// The row that names a table's columns.
struct TableHead {
  char separator = ',';
  std::size_t end = 0;  ///< the offset of the row after it
  CsvRow row = {};
  bool follows_blank = false;            ///< the row above it has no text
  std::vector<std::size_t> wanted = {};  ///< the index of each wanted column
};

/// Finds the separator and the header in the first lines of a table, which `row.sources` then
/// points into. The header must have all `wanted` names. Capitals and spaces around a name count
/// only if several columns fit.
[[nodiscard]] Result<TableHead, Problem> find_table_head(std::string_view text,
                                                         const std::vector<std::string>& wanted);

}  // namespace murmur::sheet
