#pragma once

#include <string_view>

#include "answers/document/document.h"
#include "documents/extract.h"

namespace murmur::extract {

/// Returns a PDF's text with its pages and headings. Pages without text are named in the gaps; if
/// all are without, the file is refused.
[[nodiscard]] Result<document::Source> read_pdf(std::string_view bytes);

}  // namespace murmur::extract
