#pragma once

#include <vector>

#include "answers/reading/table/read/sheet.h"

// The steps by which read_sheet() makes cells into a sheet.

namespace murmur::table {

/// Sets Sheet::mark, if any cells show it.
void find_decimal_mark(Sheet& sheet);

/// Sets the kind of a column, with its values or its keys.
void find_kind(Column& column, Sheet& sheet, Choices& choices);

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

/// Turns a table that is laid out for people into plain records. Totals and headings go, each row
/// gets the name of its group, and amounts get their signs and currencies. Requires typed columns.
void make_records(Sheet& sheet, Choices& choices);

/// Makes unsigned amounts negative where Column::debits, a known word or a balance says so.
void apply_signs(Column& side, Sheet& sheet);

/// Adds columns with the year and the month of the column `date`.
void add_parts_of_date(Sheet& sheet, std::size_t date);

/// Gives each column whose numbers rise with the column `time` another one: the use since the same
/// meter's previous reading.
void add_meters(Sheet& sheet, std::size_t time);

}  // namespace murmur::table
