#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::extract {

/// A rectangle on a page, in points from the top left corner.
struct Box {
  float left = 0;
  float top = 0;
  float right = 0;
  float bottom = 0;

  [[nodiscard]] float width() const { return right - left; }
  [[nodiscard]] float height() const { return bottom - top; }
  /// Returns the height that both boxes share; less than 0 if one is above the other.
  [[nodiscard]] float shared_height(const Box& other) const;
  [[nodiscard]] bool is_level_with(const Box& other) const;
  void include(const Box& other);
};

struct PdfWord {
  std::string text;
  Box box;
};

struct PdfLine {
  std::string text;
  Box box;
  float size = 0;              ///< the height of most of its letters; 0 if it is not horizontal
  float first_word_width = 0;  ///< up to the first place where a line may break
  bool begins_item = false;    ///< a list's bullet or number was put before it
  std::vector<PdfWord> words = {};  ///< by which a table may part it into cells; empty: it may not
};

/// Requires a word.
[[nodiscard]] PdfLine line_of(std::span<const PdfWord> words);

/// Lines that Poppler takes for one paragraph, or for one column of a table.
struct PdfBlock {
  std::vector<PdfLine> lines;
  [[nodiscard]] Box box() const;
};

using PdfPage = std::vector<PdfBlock>;  ///< in reading order

/// Builds pages from the rows of `pdftotext -tsv`.
class PageCollector {
 public:
  /// Returns false once there is more text than a document may have.
  bool add_row(std::string_view row);
  /// No block or line of the result is empty.
  [[nodiscard]] std::vector<PdfPage> finish();
  /// Returns the area of each page, in square points.
  [[nodiscard]] const std::vector<float>& areas() const { return areas_; }

 private:
  void end_line();

  std::vector<PdfPage> pages_;
  std::vector<float> areas_;
  std::vector<PdfWord> words_;  // of the open line
  bool begins_block_ = true;
  std::size_t tokens_ = 0;
};

// Undoes the line breaks that a page's width has forced.

/// Returns whether a word is a list's bullet or number, such as "•", "2.", "(a)" or "4.1".
[[nodiscard]] bool is_list_marker(std::string_view word);

/// Returns whether `next` goes on with the sentence in `line`, although it is in another block:
/// lines may be far apart, and a column may end inside a sentence.
[[nodiscard]] bool continues_sentence(const PdfLine& line, const PdfLine& next);

/// Returns whether `line` ends only because the next word did not fit into its block.
[[nodiscard]] bool is_wrapped(const PdfLine& line, const PdfLine& next, const Box& block);

class LineJoiner {
 public:
  /// Learns which words the document writes with a hyphen.
  explicit LineJoiner(const std::vector<PdfPage>& pages);

  /// Appends the next line, and mends a word that was divided between the two.
  void append(std::string& text, std::string_view next) const;

 private:
  std::set<std::string, std::less<>> compounds_;  // in lower case
};

/// A paragraph, or a table.
struct PdfParagraph {
  std::string text;                             ///< a line feed is a break on purpose
  float size = 0;                               ///< of its letters
  std::vector<std::vector<PdfLine>> rows = {};  ///< instead of a text
};

/// Returns a page's paragraphs in reading order. Poppler finds the columns of prose, but it also
/// lists a table column by column; this puts the rows together again.
[[nodiscard]] std::vector<PdfParagraph> paragraphs_of(PdfPage page, const LineJoiner& joiner);

}  // namespace murmur::extract
