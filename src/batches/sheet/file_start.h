#pragma once

#include <optional>
#include <string_view>

#include "base/sentence.h"
#include "batches/sheet/record.h"

// The facts that the first bytes of a file show.
namespace murmur::sheet {

/// Returns the cause and the cure if these bytes begin a well-known format that is no text.
[[nodiscard]] std::optional<Sentence> foreign_format(std::string_view bytes);

/// Sets the line end, and whether results need a byte order mark. Excel reads UTF-8 only with one,
/// so a file in any other encoding gets it too.
void choose_encoding(std::string_view bytes, Format format, Layout& layout);

}  // namespace murmur::sheet
