#pragma once

#include <string_view>

#include "answers/document/document.h"
#include "documents/extract.h"

namespace murmur::extract {

/// Returns whether a text begins as a whole web page does.
[[nodiscard]] bool looks_like_html(std::string_view text);

/// Returns the text that a browser shows without scripts and style sheets. Requires UTF-8.
[[nodiscard]] Result<document::Source> read_html(std::string_view page);

}  // namespace murmur::extract
