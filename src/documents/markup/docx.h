#pragma once

#include <string_view>

#include "answers/document/document.h"
#include "documents/refusal.h"

namespace murmur::extract {

/// Reads a ZIP archive as a Word document, or says which other kind of archive it is. The text is
/// that with all tracked changes accepted. Footnotes and comments follow their paragraph or table,
/// and headers and footers come last. There are no pages, because the file does not hold them.
[[nodiscard]] Extracted<document::Source> read_docx(std::string_view bytes);

}  // namespace murmur::extract
