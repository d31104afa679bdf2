#pragma once

#include "answers/language/document.h"

namespace murmur::extract {

/// Sets the headings of both of CommonMark's kinds, without their marks. Front matter, fenced code
/// and comments have none.
void find_markdown_headings(document::Source& source);

/// Sets the tables that are drawn with bars, and have a rule below their header.
void find_markdown_tables(document::Source& source);

}  // namespace murmur::extract
