#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "answers/language/document.h"

// A text as the pieces that a model translates or corrects, and the structure that code keeps.

namespace murmur::document {

struct Piece {
  std::string before;  ///< stays as it is: line breaks, marks of lists and tables, code, figures
  std::string text;    ///< one line; empty only in the last piece
  std::uint32_t byte = 0;        ///< of the source, near the text
  std::uint32_t separator = 0;   ///< if it is a cell, that of its table
  std::vector<Span> marks = {};  ///< links, tags and code within `text`, which must come back
};

/// Returns the pieces of all passages. Together they are the text as it was typed, or as Markdown
/// if its format has no lines. Only lines that were wrapped within a paragraph are joined.
[[nodiscard]] std::vector<Piece> pieces_to_rewrite(const Named& file);

/// Returns a little of the text around a piece, with the header of its table.
[[nodiscard]] std::string text_around(const Source& source, const Piece& piece);

/// Returns whether a new text has all marks of a piece, in their order.
[[nodiscard]] bool keeps_marks(const Piece& piece, std::string_view text);
/// Returns the texts between the marks of a piece, as pieces of their own. The last has no text.
[[nodiscard]] std::vector<Piece> between_marks(const Piece& piece);

/// Requires keeps_marks(). All other links and tags are disarmed.
/// Returns a new text for a piece, with any quotes or escapes that its table needs.
[[nodiscard]] std::string in_place_of(const Piece& piece, std::string_view text);

}  // namespace murmur::document
