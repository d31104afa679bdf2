#pragma once

#include "documents/pdf/layout.h"

namespace murmur::extract {

/// Leaves no block with lines side by side. Poppler makes such a block of a table whose title spans
/// its columns, which this parts. It also cuts justified lines at wide spaces, which this joins.
/// Takes time in proportion to the square of the page's lines.
void part_into_stacks(PdfPage& page);

}  // namespace murmur::extract
