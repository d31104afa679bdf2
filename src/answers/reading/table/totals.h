#pragma once

#include <vector>

#include "answers/reading/table/sheet.h"

namespace murmur::table {

/// The part that a row plays in its table.
struct Role {
  enum class Total { No, Perhaps, Probably, Surely };

  Total total = Total::No;
  bool is_heading = false;  ///< it names the rows below it
};

/// Finds the rows that add up others, by arithmetic and layout (decision 0031). Requires typed
/// columns. Takes time of the order n log n for n rows.
[[nodiscard]] std::vector<Role> roles_in(const Sheet& sheet);

}  // namespace murmur::table
