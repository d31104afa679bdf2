#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "base/result.h"
#include "documents/text/grid.h"

namespace murmur::extract {

/// The looks of a text that change what it says.
struct TextStyle {
  enum class Height { Level, Raised, Lowered };
  Height height = Height::Level;
  bool is_struck = false;
  bool is_hidden = false;
  bool is_verbatim = false;  ///< otherwise each run of white space counts as one space
  std::string font = {};     ///< fonts such as Symbol show other signs than their text has
};

/// The document that every format without lines of its own fills: pages, headings, paragraphs,
/// lists and tables, and notes about all that it could not read. Calls may come in any order.
class TextBuilder {
 public:
  void add(std::string_view text, const TextStyle& style = {});
  void add_paragraph(std::string_view text);
  /// Adds a page's "header" or "footer", unless it is only a page number or was added before.
  void add_margin(const std::string& kind, const std::string& text);
  void end_line() { ask_for(Gap::Line); }
  void end_paragraph() { ask_for(Gap::Paragraph); }

  /// Begins a line with a list's bullet or number, once there is text for it.
  void begin_item(std::string label);
  /// The outermost level is 1.
  void begin_heading(unsigned level);
  void end_heading();
  void add_heading(std::string_view text, unsigned level);
  void begin_page();

  /// Writes each row as one line. If it `continues` the last table, it needs no header of its own.
  void add_table(Grid grid, bool continues = false);
  /// Adds another file, such as an attachment, below a heading with its name.
  void add_file(const std::string& name, const Result<document::Source>& file);

  /// Returns the text that `fill` adds as one line, for a cell or a note, instead of keeping it.
  [[nodiscard]] std::string line_of(const std::function<void()>& fill);

  /// Counts a picture or an embedded object, and keeps the texts around it apart.
  void skip_picture();
  void note(Sentence gap);
  [[nodiscard]] bool has_pictures() const { return pictures_ > 0; }
  [[nodiscard]] std::vector<Sentence> gaps() const;

  [[nodiscard]] std::uint32_t size() const;  ///< of the text so far
  /// Returns whether the text is over the limit of tokens, so that the caller can stop.
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] Result<document::Source> finish();

 private:
  enum class Gap { None, Space, Line, Paragraph };
  /// All that line_of() begins anew.
  struct Flow {
    document::Source source{.has_lines = false};
    Gap gap = Gap::None;    // before the next text
    std::size_t pages = 0;  // that begin at the next text
    std::string label = {};
    unsigned level = 0;                         // of the open heading
    std::optional<std::uint32_t> heading = {};  // its first byte, once it has text
    TextStyle::Height height = TextStyle::Height::Level;
    bool is_struck = false;
    document::Span header = {};   // of the last table with several rows
    std::size_t valued_rows = 0;  // lines of Source::values
  };

  void ask_for(Gap gap);
  void write_gap();
  /// Appends lines to Source::values, the first of them for this row.
  void add_values(std::size_t row, std::string_view lines);
  void change_style(const TextStyle& style, std::string_view text);
  document::Span write_row(const Grid::Row& row, const std::vector<std::size_t>& columns,
                           const Grid::Row& names);

  Flow flow_;
  std::vector<Sentence> gaps_;
  std::set<std::string> margins_;
  std::size_t pictures_ = 0;
  std::size_t symbols_ = 0;  // that are not known
  std::size_t table_bytes_ = 0;
  bool has_full_grid_ = false;
};

}  // namespace murmur::extract
