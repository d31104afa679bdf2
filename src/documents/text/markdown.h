#pragma once

#include <string_view>
#include <vector>

#include "answers/document/document.h"

namespace murmur::extract {

/// Returns the headings of both of CommonMark's kinds, without their marks. Front matter, fenced
/// code and comments have none.
[[nodiscard]] std::vector<document::Span> markdown_headings(std::string_view text);

}  // namespace murmur::extract
