#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "documents/pdf/page.h"

// Undoes the line breaks that a page's width has forced.
namespace murmur::extract {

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

}  // namespace murmur::extract
