#pragma once

#include <string_view>

#include "document/document.h"
#include "extract/hint.h"
#include "extract/refusal.h"

namespace murmur::extract {

/// Returns the text of a file, which is never blank and has at most document::kTokensMax tokens.
/// A hostile file can take any time and memory, so a node calls this only in a child (child.h).
[[nodiscard]] Extracted<document::Source> extract(std::string_view bytes, const Hint& hint);

}  // namespace murmur::extract
