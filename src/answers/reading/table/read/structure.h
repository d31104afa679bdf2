#pragma once

#include "answers/reading/table/read/choices.h"
#include "answers/reading/table/read/sheet.h"

namespace murmur::table {

/// Turns a table that is laid out for people into plain records. Totals and headings go, each row
/// gets the name of its group, and amounts get their signs and currencies. Requires typed columns.
void make_records(Sheet& sheet, Choices& choices);

/// Makes unsigned amounts negative where Column::debits, a known word or a balance says so.
void apply_signs(Column& side, Sheet& sheet);

}  // namespace murmur::table
