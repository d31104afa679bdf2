#pragma once

#include "answers/reading/table/read/sheet.h"

// A column of readings gets a derived column: the use since the same meter's previous reading.

namespace murmur::table {

/// Adds that column for each one whose numbers rise with the column `time`.
void add_meters(Sheet& sheet, std::size_t time);

}  // namespace murmur::table
