#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"
#include "lab/eval/dataset.h"

namespace murmur::eval {

/// Reads the questions of a table as spreadsheets save it: with commas, semicolons or tabs, or the
/// separator that a first line "sep=|" names.
///
/// The columns have the names of a question's keys in JSON. Titles above them and empty rows are
/// skipped. Without an id, a question has its number among the questions. In a table with
/// semicolons, an answer's comma is a decimal comma; if it could also separate thousands, the
/// question is not graded. The error names the line.
[[nodiscard]] Result<std::vector<Question>> parse_question_table(std::string_view text);

}  // namespace murmur::eval
