#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// A writer and a guesser exchange these messages; docs/dev/peer_protocol.md has the bytes. Pure.
namespace murmur::guessing {

using Token = std::int32_t;
using Tokens = std::vector<Token>;

inline constexpr std::string_view kGreeting = "guess 1";
/// With the last written token, they fill the largest step of murmur_few_tokens.h.
inline constexpr std::size_t kLineMax = 15;
inline constexpr std::size_t kPiecesMax = 4096;
inline constexpr std::size_t kTreeMax = 255;
inline constexpr std::size_t kPieceBytesMax = 255;
inline constexpr std::size_t kTextBytesMax = kPiecesMax * (5 + kPieceBytesMax);
inline constexpr std::size_t kTreeBytesMax = 4 + (kTreeMax * (7 + kPieceBytesMax));

/// A token of its sender's vocabulary. A model with another one uses the text.
struct Piece {
  Token token = -1;
  std::string text;
};
using Pieces = std::vector<Piece>;

struct Guess {
  Piece piece;
  double chance = 0;       ///< by the guesser's own estimate, if the guesses before it are right
  std::size_t parent = 0;  ///< in a tree: the number of the guess before it, from 1; 0: none
};
/// Each guess follows the one before it.
using Line = std::vector<Guess>;

/// The ways in which a text may go on. A parent stands before its children.
struct Tree {
  std::uint32_t after = 0;  ///< this many pieces of the writer
  std::vector<Guess> guesses;
};

[[nodiscard]] std::string text_of(std::span<const Piece> pieces);
/// Returns the likeliest line that goes on from what was `written` since the tree's root.
[[nodiscard]] Line line_after(const Tree& tree, std::string_view written);
/// Returns what followed when the end of `text` stood in it before. The guesses have no texts.
[[nodiscard]] Line line_from_text(std::span<const Token> text);
/// A writer sends a window of its chat, which moves as the chat grows. Returns where a guesser that
/// has `read` an earlier window begins: where it did, or else 512 tokens before the new ones.
[[nodiscard]] std::ptrdiff_t start_in_window(std::span<const Token> read,
                                             std::span<const Token> window);

[[nodiscard]] std::string bytes_of(std::span<const Piece> pieces);
[[nodiscard]] std::string bytes_of(const Tree& tree);
/// These check sizes and parents. Only a Vocabulary can check a token.
[[nodiscard]] std::optional<Pieces> parse_pieces(std::string_view bytes);
[[nodiscard]] std::optional<Tree> parse_tree(std::string_view bytes);

}  // namespace murmur::guessing
