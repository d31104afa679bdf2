#pragma once

#include <vector>

#include "answers/reading/table/read/sheet.h"

namespace murmur::table {

enum class Belief { No, Perhaps, Probably, Surely };

/// The part that a row plays in its table.
struct Role {
  Belief total = Belief::No;
  Belief label = Belief::No;  ///< it is only a heading or a note
  bool is_heading = false;    ///< it names the rows below it
};

/// Finds the rows that add up others, by arithmetic and layout (decision 0031). Requires typed
/// columns. Takes time of the order n log n for n rows.
[[nodiscard]] std::vector<Role> roles_in(const Sheet& sheet);

}  // namespace murmur::table
