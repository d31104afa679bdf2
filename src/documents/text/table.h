#pragma once

#include <string_view>

#include "answers/document/document.h"

namespace murmur::extract {

/// Returns whether the first lines are a table beyond doubt: several rows with the same number of
/// fields, between commas, semicolons or tabs.
[[nodiscard]] bool looks_like_table(std::string_view text);

/// Returns the row that names the columns, also below a title or empty rows. The span is empty if
/// the table begins with data.
[[nodiscard]] document::Span table_header(std::string_view text);

}  // namespace murmur::extract
