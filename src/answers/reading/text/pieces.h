#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "answers/reading/text/document.h"

// A text as the pieces that a model translates or corrects, and the structure that code keeps.

namespace murmur::document {

struct Piece {
  std::string before;  ///< stays as it is: line breaks, marks of lists and tables, code, figures
  std::string text;    ///< one line; empty only in the last piece
  std::uint32_t byte = 0;       ///< of the source, near the text
  std::uint32_t separator = 0;  ///< if it is a cell, that of its table
};

/// Returns the pieces of all passages. Together they are the text as it was typed, or as Markdown
/// if its format has no lines. Only lines that were wrapped within a paragraph are joined.
[[nodiscard]] std::vector<Piece> pieces_to_rewrite(const Document& document);

/// Returns a little of the text around a piece, with the header of its table.
[[nodiscard]] std::string text_around(const Source& source, const Piece& piece);

/// Returns a new text for a piece, with any quotes or escapes that its table needs.
[[nodiscard]] std::string in_place_of(const Piece& piece, std::string_view text);

}  // namespace murmur::document
