#include "guesses.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace murmur::guessing {
namespace {

constexpr double kChanceSteps = 255;

void put_number(std::string& bytes, std::size_t number, unsigned size) {
  for (unsigned i = 0; i < size; ++i) { bytes += static_cast<char>(number >> (8 * i)); }
}

void put_piece(std::string& bytes, const Piece& piece) {
  put_number(bytes, static_cast<std::uint32_t>(piece.token), 4);
  put_number(bytes, std::min(piece.text.size(), kPieceBytesMax), 1);
  bytes.append(piece.text, 0, kPieceBytesMax);
}

struct PieceReader {
  std::string_view rest;
  bool is_cut = false;

  std::string_view take(std::size_t size) {
    const std::string_view taken = rest.substr(0, size);
    is_cut = is_cut || taken.size() < size;
    rest.remove_prefix(taken.size());
    return taken;
  }
  std::uint32_t number(std::size_t size) {
    std::uint32_t sum = 0;
    for (unsigned place = 0; const char byte : take(size)) {
      sum |= std::uint32_t{static_cast<unsigned char>(byte)} << (8 * place++);
    }
    return sum;
  }
  Piece piece() { return {static_cast<Token>(number(4)), std::string(take(number(1)))}; }
};

}  // namespace

std::string text_of(std::span<const Piece> pieces) {
  std::string text;
  for (const Piece& piece : pieces) { text += piece.text; }
  return text;
}

Line line_after(const Tree& tree, std::string_view written) {
  // For the root and each right guess: the written text that follows it.
  std::vector<std::optional<std::string_view>> rests{written};
  Guess next;
  std::size_t number = 0;
  for (const Guess& guess : tree.guesses) {
    const std::optional<std::string_view> rest = rests[guess.parent];
    const std::string& text = guess.piece.text;
    rests.emplace_back();
    if (rest && rest->starts_with(text)) {
      rests.back() = rest->substr(text.size());
    } else if (rest && text.starts_with(*rest) && guess.chance > next.chance) {
      next = {{guess.piece.token, text.substr(rest->size())}, guess.chance};
      number = rests.size() - 1;
    }
  }
  Line line;
  while (number > 0 && line.size() < kLineMax) {
    line.push_back(std::exchange(next, {}));
    const std::size_t parent = std::exchange(number, 0);
    for (std::size_t i = parent; i < tree.guesses.size(); ++i) {
      if (tree.guesses[i].parent == parent && tree.guesses[i].chance > next.chance) {
        next = tree.guesses[i];
        number = i + 1;
      }
    }
  }
  return line;
}

Line line_from_text(std::span<const Token> text) {
  constexpr std::size_t kMatchMax = 32;
  constexpr double kEvenAt = 3;  // a match of this length goes on half of the time
  std::size_t longest = 0;
  std::size_t follows = 0;
  for (std::size_t end = text.size(); end-- > 1 && longest < kMatchMax;) {
    std::size_t length = 0;
    while (length < std::min(end, kMatchMax) &&
           text[end - 1 - length] == text[text.size() - 1 - length]) {
      ++length;
    }
    if (length > longest) {
      longest = length;
      follows = end;
    }
  }
  Line line;
  for (std::size_t i = 0; longest > 0 && i < kLineMax; ++i) {
    const auto length = static_cast<double>(longest + i);
    line.push_back(
        {{text[follows + (i % (text.size() - follows))], {}}, length / (length + kEvenAt)});
  }
  return line;
}

std::ptrdiff_t start_in_window(std::span<const Token> read, std::span<const Token> window) {
  constexpr std::size_t kProbe = 64;
  constexpr std::ptrdiff_t kReadAgain = 512;
  if (std::min(read.size(), window.size()) < kProbe) { return 0; }
  const auto find_start = [](std::span<const Token> of, std::span<const Token> in) {
    // NOLINTNEXTLINE(modernize-use-ranges): clang 14 cannot compile libstdc++'s subrange
    return std::search(in.begin(), in.end(), of.begin(), of.begin() + kProbe);
  };
  if (const auto at = find_start(read, window); at != window.end()) { return at - window.begin(); }
  const std::span rest(find_start(window, read), read.end());
  const std::ptrdiff_t same = std::ranges::mismatch(window, rest).in1 - window.begin();
  return std::max(same, kReadAgain) - kReadAgain;
}

std::string bytes_of(std::span<const Piece> pieces) {
  std::string bytes;
  for (const Piece& piece : pieces) { put_piece(bytes, piece); }
  return bytes;
}

std::string bytes_of(const Tree& tree) {
  std::string bytes;
  put_number(bytes, tree.after, 4);
  for (const Guess& guess : tree.guesses) {
    put_piece(bytes, guess.piece);
    put_number(bytes, static_cast<std::size_t>(std::lround(guess.chance * kChanceSteps)), 1);
    put_number(bytes, guess.parent, 1);
  }
  return bytes;
}

std::optional<Pieces> parse_pieces(std::string_view bytes) {
  PieceReader in{bytes};
  Pieces pieces;
  while (!in.rest.empty() && pieces.size() < kPiecesMax) { pieces.push_back(in.piece()); }
  if (in.is_cut || !in.rest.empty() || pieces.empty()) { return std::nullopt; }
  return pieces;
}

std::optional<Tree> parse_tree(std::string_view bytes) {
  PieceReader in{bytes};
  Tree tree{in.number(4), {}};
  while (!in.rest.empty() && tree.guesses.size() < kTreeMax) {
    tree.guesses.push_back({in.piece(), in.number(1) / kChanceSteps, in.number(1)});
    if (tree.guesses.back().parent >= tree.guesses.size()) { return std::nullopt; }
  }
  if (in.is_cut || !in.rest.empty()) { return std::nullopt; }
  return tree;
}

}  // namespace murmur::guessing
