#pragma once

#include <cstddef>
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
};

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

 private:
  void end_line();

  std::vector<PdfPage> pages_;
  std::vector<PdfWord> words_;  // of the open line
  bool begins_block_ = true;
  std::size_t tokens_ = 0;
};

}  // namespace murmur::extract
