#pragma once

#include <string>
#include <string_view>

#include "answers/language/document.h"
#include "documents/extract.h"
#include "documents/pdf/scan.h"

namespace murmur::extract {

/// Returns a PDF's text with its pages and headings. Pages without text are named in the gaps. If
/// none was `recognised` yet, it lists those that may be scans.
[[nodiscard]] Result<document::Source> read_pdf(std::string_view bytes,
                                                const Recognised& recognised = {});
/// Does the same for a picture, which is one page.
[[nodiscard]] Result<document::Source> read_picture(const Recognised& recognised = {});

/// Returns a page, counted from 1, as a JPEG file.
[[nodiscard]] Result<std::string> picture_of_page(std::string_view pdf, const std::string& page);

}  // namespace murmur::extract
