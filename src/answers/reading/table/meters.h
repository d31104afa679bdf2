#pragma once

#include "answers/reading/table/query.h"

// A column of readings gets a derived column: the use since the same meter's previous reading.

namespace murmur::table {

/// Adds that column for each one whose numbers rise with the column `time`.
void add_meters(Sheet& sheet, std::size_t time);

/// Replaces MAX() - MIN() and SUM() of readings by the sum of their use, and dates each use by the
/// middle of its period. So a month is whole, whether it is read on its last day or on the next.
void apply_meters(Formula& formula, const Sheet& sheet);

/// Returns notes on the period that these rows of a column cover, and on a fall in it.
[[nodiscard]] std::vector<Sentence> meter_notes(std::size_t shown,
                                                std::span<const std::uint32_t> rows,
                                                const Sheet& sheet);

}  // namespace murmur::table
