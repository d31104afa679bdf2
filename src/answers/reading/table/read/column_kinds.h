#pragma once

#include "answers/reading/table/read/choices.h"
#include "answers/reading/table/read/sheet.h"

// A column decides how its cells are read.

namespace murmur::table {

/// Sets Sheet::mark, if any cells show it.
void find_decimal_mark(Sheet& sheet);

/// Sets the kind of a column, with its values or its keys.
void find_kind(Column& column, Sheet& sheet, Choices& choices);

}  // namespace murmur::table
