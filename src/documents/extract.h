#pragma once

#include <string_view>

#include "answers/document/document.h"
#include "documents/hint.h"
#include "documents/refusal.h"

namespace murmur::extract {

/// Returns the text of a file, which is never blank and has at most document::kTokensMax tokens.
/// A hostile file can take any time and memory, so a node calls this only in a child (child.h).
[[nodiscard]] Extracted<document::Source> extract(std::string_view bytes, const Hint& hint);

}  // namespace murmur::extract
