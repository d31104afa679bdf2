#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "answers/document/document.h"

namespace murmur::extract {

/// Lays out the text of a format that has no lines of its own: an empty line between paragraphs,
/// and each row of a table as one line with " | " between its cells. Calls may come in any order.
class TextBuilder {
 public:
  /// Adds text in which each run of white space counts as one space.
  void add(std::string_view text);
  void add_verbatim(std::string_view text);

  /// In a short cell, both only add a space. A long cell serves the layout, and keeps its breaks.
  void end_line() { ask_for(Gap::Line); }
  void end_paragraph() { ask_for(Gap::Paragraph); }

  void begin_heading();
  void end_heading();
  void begin_cell();
  void end_row();
  void begin_page();

  /// Returns whether the text is over the limit of tokens, so that the caller can stop.
  [[nodiscard]] bool is_full() const { return source_.text.size() > 4 * document::kTokensMax; }
  [[nodiscard]] document::Source finish();

 private:
  enum class Gap { None, Space, Line, Paragraph };

  void ask_for(Gap gap);
  void write_gap();
  [[nodiscard]] std::uint32_t size() const;

  document::Source source_{.has_lines = false};
  Gap gap_ = Gap::None;    // before the next text
  std::size_t bars_ = 0;   // cell borders before the next text
  std::size_t pages_ = 0;  // pages that begin at the next text
  bool is_in_heading_ = false;
  std::optional<std::uint32_t> heading_;  // its first byte, once it has text
  std::optional<std::uint32_t> cell_;     // where the open cell begins
};

/// Returns whether the first lines are a table beyond doubt: several rows with the same number of
/// fields, between commas, semicolons or tabs.
[[nodiscard]] bool looks_like_table(std::string_view text);

/// Returns the row that names the columns, also below a title or empty rows. The span is empty if
/// the table begins with data.
[[nodiscard]] document::Span table_header(std::string_view text);

/// Returns the headings of both of CommonMark's kinds, without their marks. Front matter, fenced
/// code and comments have none.
[[nodiscard]] std::vector<document::Span> markdown_headings(std::string_view text);

}  // namespace murmur::extract
