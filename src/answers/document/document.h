#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/sentence.h"

namespace murmur::document {

/// The most that one request may have read, in estimated tokens and in bytes of text.
inline constexpr std::size_t kTokensMax = 2'500'000;
inline constexpr std::size_t kTextBytesMax = 64U << 20U;

/// A range of bytes in a text.
struct Span {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  [[nodiscard]] std::string_view in(std::string_view text) const {
    return text.substr(begin, end - begin);
  }
  friend bool operator==(Span, Span) = default;
};

/// Returns the first byte of the line that has this one.
[[nodiscard]] std::uint32_t line_start(std::string_view text, std::uint32_t byte);

/// The text of a file, and the places by which people find things in it.
struct Source {
  /// UTF-8 without control characters other than tab and line feed; at most kTextBytesMax. An empty
  /// line separates paragraphs.
  std::string text;
  std::vector<std::uint32_t> pages = {};  ///< the first byte of each, ascending; may be empty
  std::vector<Span> headings = {};        ///< ascending, and none overlaps another
  bool has_lines = true;                  ///< its lines are those of the file, so they can be cited
  /// A line that explains all others, such as the column names of a table; empty: there is none.
  /// Models get it with each excerpt.
  Span legend = {};
  /// Sentences for the user about things in the file that are not in the text: "pages 3 and 4 have
  /// no text".
  std::vector<Sentence> gaps = {};
};

/// A few whole sentences: the unit that is searched.
struct Passage {
  Span span;
  std::uint32_t terms = 0;
  std::uint32_t tokens = 0;  ///< estimated
  std::uint32_t part = 0;
};

/// Consecutive passages: the unit that a member reads, and that the user sees counted.
struct Part {
  std::uint32_t first = 0;  ///< its first passage
  std::uint32_t end = 0;    ///< the passage after its last one
};

/// A word without its case and its ending, as a hash.
using Term = std::uint32_t;

/// One occurrence of a term.
struct Posting {
  Term term = 0;
  std::uint32_t passage = 0;

  friend auto operator<=>(const Posting&, const Posting&) = default;
};

/// A text that is cut and indexed, regardless of any question.
struct Document {
  Source source;
  std::uint64_t hash = 0;  ///< of the text
  std::uint64_t tokens = 0;
  std::vector<Passage> passages;  ///< in order; only white space lies between them
  std::vector<Part> parts;
  std::vector<Posting> postings;  ///< sorted
};
using DocumentPtr = std::shared_ptr<const Document>;

/// Cuts and indexes a text. It takes about a second for 5 MB, so a node does this outside its own
/// thread. A text of white space has no passages.
[[nodiscard]] Document index(Source source);

/// A document under the name that its user gave it.
struct Named {
  std::string name;
  DocumentPtr document;  ///< never null
};

}  // namespace murmur::document
