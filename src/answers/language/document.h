#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/say.h"

namespace murmur::table {
struct Sheet;
}  // namespace murmur::table

namespace murmur::document {

/// The most that one request may have read, in tokens as counted_tokens() has them and in bytes.
inline constexpr std::size_t kTokensMax = 5'000'000;
inline constexpr std::size_t kTextBytesMax = 128U << 20U;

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

/// A grid. In a format without lines of its own, " | " stands between its cells.
struct Table {
  /// The rows that name its columns; may be empty. Models get them with each excerpt. They may be
  /// those of an earlier table, which this one continues.
  Span header;
  Span rows;                      ///< from the first below the header to the last
  std::uint32_t separator = '|';  ///< of its cells; any other one follows the rules of CSV
};

/// A longer row is cut into several passages.
inline constexpr std::size_t kRowBytesMax = 1600;

/// Begins a cell that repeats its neighbour, because the two are merged.
inline constexpr std::string_view kDitto = "〃";

/// The type of a value in a workbook.
enum class Stored : char { Number = 'n', Day = 'd' /* as YYYYMMDD */, Hours = 'h' };

/// The text of a file, and the places by which people find things in it.
struct Source {
  /// UTF-8 without control characters other than tab and line feed; at most kTextBytesMax. An empty
  /// line separates paragraphs.
  std::string text;
  std::vector<std::uint32_t> pages = {};  ///< the first byte of each, ascending; may be empty
  std::vector<Span> headings = {};        ///< ascending, and none overlaps another
  bool has_lines = true;                  ///< its lines are those of the file, so they can be cited
  /// For each heading; it belongs to the last one before it with a smaller level. May be empty.
  std::vector<std::uint8_t> levels = {};
  std::vector<Table> tables = {};  ///< ascending by their rows
  std::vector<Span> rows = {};     ///< of all tables, with their headers; ascending
  /// Sentences for the user about things in the file that are not in the text: "pages 3 and 4 have
  /// no text".
  std::vector<Sentence> gaps = {};
  /// The pages, from 1, that are pictures and have not been through text recognition; ascending.
  std::vector<std::uint32_t> scans = {};
  std::vector<Span> unsure = {};  ///< words that text recognition was unsure of; ascending
  /// Holds the stored values of the cells of a workbook. It has a line for each of the first
  /// `rows`, with tabs between the cells. A cell is empty, or a letter of Stored and a number.
  std::string values = {};
  std::vector<std::uint32_t> hidden = {};  ///< the first byte of each hidden row; ascending
};

/// Returns the estimated tokens of a text. Those in tables count a tenth, since code reads them.
[[nodiscard]] std::uint64_t counted_tokens(const Source& source);

/// A few whole sentences: the unit that is searched.
struct Passage {
  Span span;
  std::uint32_t terms = 0;
  std::uint32_t tokens = 0;  ///< estimated
  std::uint32_t part = 0;
};

/// Consecutive passages or parts of a document or a collection, by their numbers.
struct Range {
  std::uint32_t first = 0;
  std::uint32_t end = 0;  ///< the one after its last

  friend auto operator<=>(const Range&, const Range&) = default;
};

/// A word without its case and its ending, as a hash.
using Term = std::uint32_t;

/// Occurrences of a term in a passage, which may have several such postings.
struct Posting {
  static constexpr std::uint32_t kPassageMax = (1U << 25U) - 1;  ///< more than a text can have
  static constexpr std::uint32_t kTimesMax = 127;
  Term term = 0;
  std::uint32_t passage : 25 = 0;
  std::uint32_t times : 7 = 1;

  [[nodiscard]] std::uint64_t order() const { return (std::uint64_t{term} << 32U) | passage; }
  friend bool operator==(Posting, Posting) = default;
};

struct Vectors;  // vectors.h

/// The table on which the last calculation was made, so that a follow-up need not read it again.
struct ParsedTable {
  std::string key;
  std::shared_ptr<const table::Sheet> sheet;
  std::map<std::uint64_t, std::string> labels;  ///< of table::Meanings, by the hash of its grammar
};

/// Returns the size of the largest sheet that a document may keep. A larger one is read again.
[[nodiscard]] std::size_t parsed_bytes_max(const Source& source);

/// A file with pages that still need text recognition.
struct Scanned {
  std::shared_ptr<const std::string> bytes;
  std::vector<std::uint32_t> pages;  ///< from 1
  bool was_tried = false;            ///< then the first of them is one that went wrong
};

/// A text that is cut and indexed, regardless of any question.
struct Document {
  Source source;
  std::uint64_t hash = 0;  ///< of the text
  std::uint64_t tokens = 0;
  std::vector<Passage> passages;  ///< in order; only white space lies between them
  /// Consecutive passages: the unit that a member reads, and that the user sees counted.
  std::vector<Range> parts;
  std::vector<Posting> postings;  ///< sorted by their order()
  /// The node that holds the document fills these as time passes, so no run reads them. Null: it
  /// gets none.
  std::shared_ptr<Vectors> vectors = nullptr;
  std::shared_ptr<const Scanned> scanned = nullptr;  ///< likewise only for the node
  /// The file itself, if it is a picture: a model that sees may want it at any time.
  std::shared_ptr<const std::string> picture = nullptr;
  std::shared_ptr<ParsedTable> parsed = std::make_shared<ParsedTable>();  ///< only for runs
};
using DocumentPtr = std::shared_ptr<const Document>;

/// Cuts and indexes a text. It takes up to a second for 5 MB, so a node does this outside its own
/// thread. A text of white space has no passages.
[[nodiscard]] Document index(Source source);

/// A document under the name that its user gave it.
struct Named {
  std::string name;
  DocumentPtr document;  ///< never null
  /// It came with the question, and others came before.
  bool is_new = false;
  Sentence place = {};  ///< such as "page 17", if the document is only that much of the file
  /// For each passage, how close its meaning is to the question (vectors.h). May be null.
  std::shared_ptr<const std::vector<float>> closeness = nullptr;
};

/// A place as people name it.
struct Place {
  std::uint32_t page = 0;  ///< from 1; 0: the file has no pages
  std::uint32_t line = 0;  ///< from 1; 0: its lines are not those of the file
  std::string_view heading;
};

/// Several documents as one: their passages and parts are numbered through all files, from 0.
class Collection {
 public:
  /// The files must outlive it.
  explicit Collection(std::span<const Named> files);

  [[nodiscard]] std::span<const Named> files() const { return files_; }
  [[nodiscard]] std::uint32_t passages() const { return first_passage_.back(); }
  [[nodiscard]] std::uint32_t parts() const { return first_part_.back(); }
  [[nodiscard]] std::uint64_t tokens() const { return tokens_; }

  /// Returns the index of the file that has this passage.
  [[nodiscard]] std::size_t file_of(std::uint32_t passage) const;
  [[nodiscard]] Range passages_of_file(std::size_t file) const;
  /// Returns the file's first passage that ends after this byte, or else its last one.
  [[nodiscard]] std::uint32_t passage_at(std::size_t file, std::uint32_t byte) const;
  /// Returns whether the file's name has this term. The name of a single file tells nothing.
  [[nodiscard]] bool is_named(std::size_t file, Term term) const;
  [[nodiscard]] const Source& source_of(std::uint32_t passage) const;
  /// Its `part` is counted within its file.
  [[nodiscard]] const Passage& at(std::uint32_t passage) const;
  [[nodiscard]] std::uint32_t part_of(std::uint32_t passage) const;
  [[nodiscard]] Range passages_of_part(std::uint32_t part) const;

  /// Returns the text of passages. Requires at least one, and that all are of one file.
  [[nodiscard]] std::string_view text_of(Range passages) const;
  [[nodiscard]] std::string_view text_of(std::uint32_t passage) const {
    return text_of({passage, passage + 1});
  }
  [[nodiscard]] std::uint64_t tokens_of(Range passages) const;

 private:
  std::span<const Named> files_;
  std::vector<std::uint32_t> first_passage_{0};  // of each file, and the total
  std::vector<std::uint32_t> first_part_{0};
  std::vector<std::vector<Term>> names_;
  std::uint64_t tokens_ = 0;
};

/// Returns how many parts have some of these passages.
[[nodiscard]] std::size_t parts_in(const Collection& collection, std::span<const Range> passages);

/// Returns a document of only these passages. Requires at least one.
[[nodiscard]] Document slice(const Document& document, Range passages);

/// Returns the table that has this byte below its header, or null.
[[nodiscard]] const Table* table_at(const Source& source, std::uint32_t byte);
/// Returns the cells in a row of a table, without quotes and escapes.
[[nodiscard]] std::vector<std::string> cells_in(std::string_view row, std::uint32_t separator);
/// Returns whether a line is like "|---|:--:|".
[[nodiscard]] bool is_table_rule(std::string_view line);

/// Returns the pieces that belong together in a stretch of text: sentences, and rows of tables.
[[nodiscard]] std::vector<Span> units_in(const Source& source, Span stretch);

/// Returns the last heading that begins at this byte or before it, after those that it belongs to.
[[nodiscard]] std::vector<Span> headings_at(const Source& source, std::uint32_t byte);
/// Takes time in proportion to `byte`, because it counts lines.
[[nodiscard]] Place place_of(const Source& source, std::uint32_t byte);

}  // namespace murmur::document
