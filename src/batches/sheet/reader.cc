#include "batches/sheet/reader.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"
#include "batches/sheet/record_maker.h"
#include "platform/csv.h"
#include "platform/key_spelling.h"
#include "platform/text_decoder.h"

namespace murmur::sheet {
namespace {

// The facts that the first bytes of a file show.

/// Returns the cause and the cure if these bytes begin a well-known format that is no text.
std::optional<Sentence> foreign_format(std::string_view bytes) {
  const auto has = [bytes](std::string_view part) {
    return bytes.find(part) != std::string_view::npos;
  };
  const bool is_zip = bytes.starts_with("PK\3\4");
  if (bytes.starts_with("%PDF-") || (is_zip && has("word/"))) { return say("sheet_document"); }
  if (is_zip || bytes.starts_with("\xD0\xCF\x11\xE0")) { return say("sheet_workbook"); }
  if (bytes.starts_with("\x1F\x8B")) { return say("sheet_compressed"); }
  if (bytes.starts_with("{\\rtf")) { return say("sheet_rich_text"); }
  return std::nullopt;
}

/// Sets the line end, and whether results need a byte order mark. Excel reads UTF-8 only with one,
/// so a file in any other encoding gets it too.
void choose_encoding(std::string_view bytes, Format format, Layout& layout) {
  const bool is_wide = wide_encoding_of(bytes).has_value();
  const std::size_t end = bytes.find_first_of("\r\n");
  // In UTF-16, these bytes may be half of another character. Such files come from Windows.
  if (is_wide || (end != std::string_view::npos && bytes[end] == '\r')) {
    layout.line_end = "\r\n";
  }
  const std::size_t last = bytes.find_last_of("\r\n");  // the bytes may end within a character
  const bool is_legacy = last != std::string_view::npos && !is_valid_utf8(bytes.substr(0, last));
  const bool is_marked = is_wide || bytes.starts_with("\xEF\xBB\xBF");
  layout.has_mark = format == Format::Csv && (is_marked || is_legacy);
}

/// The row that names a table's columns.
struct TableHead {
  char separator = ',';
  std::size_t end = 0;  ///< the offset of the row after it
  CsvRow row = {};
  bool follows_blank = false;            ///< the row above it has no text
  std::vector<std::size_t> wanted = {};  ///< the index of each wanted column
};

constexpr std::size_t kSampleRows = 50;
constexpr std::size_t kColumnsMax = 16'384;  // as in Excel

/// The first rows with text, if they are split at one separator. Each might be the header.
using Sample = std::vector<TableHead>;

Sample sample_of(std::string_view text, char separator, bool skips_first) {
  Sample sample;
  CsvReader reader(text, separator);
  if (skips_first) { (void)reader.next_row(); }
  for (bool follows_blank = false; !reader.at_end() && sample.size() < kSampleRows;) {
    CsvRow row = reader.next_row();
    const bool is_blank = used_cells(row) == 0;
    if (!is_blank) {
      sample.push_back(
          {separator, text.size() - reader.rest().size(), std::move(row), follows_blank});
    }
    follows_blank = is_blank;
  }
  return sample;
}

std::vector<std::size_t> columns_named(const CsvRow& row, const std::string& name) {
  std::vector<std::size_t> exact;
  std::vector<std::size_t> similar;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (is_same_key(row.cells[i], name)) { (row.cells[i] == name ? exact : similar).push_back(i); }
  }
  return exact.empty() ? similar : exact;
}

/// Returns the first row that is no title. A spreadsheet fills a title's row with empty cells, and
/// people leave a blank line below it.
std::size_t first_below_titles(const Sample& sample) {
  std::size_t widest = 0;
  for (const TableHead& head : sample) { widest = std::max(widest, used_cells(head.row)); }
  bool has_bare_title = false;
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const CsvRow& row = sample[i].row;
    const std::size_t used = used_cells(row);
    if (used < widest && used * 2 <= row.cells.size()) { continue; }
    if (row.cells.size() == 1) {
      has_bare_title = true;
      continue;
    }
    return !has_bare_title || sample[i].follows_blank ? i : 0;
  }
  return 0;
}

/// Returns whether the rows above one can be titles: they are narrower, or a few that a blank line
/// sets apart. Otherwise a cell that equals a missing column's name would hide the rows above it.
bool has_only_titles_above(const Sample& sample, std::size_t index) {
  constexpr std::size_t kWideTitlesMax = 5;
  const CsvRow& row = sample[index].row;
  const auto is_narrower = [&](const TableHead& above) {
    return used_cells(above.row) < used_cells(row);
  };
  const auto end = sample.begin() + static_cast<std::ptrdiff_t>(index);
  return std::all_of(sample.begin(), end, is_narrower) ||
         (index <= kWideTitlesMax && sample[index].follows_blank);
}

/// Returns the first row with all names. A title may be a column's name, so rows of several cells
/// have priority.
std::optional<std::size_t> first_with(const Sample& sample, const std::vector<std::string>& names) {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const CsvRow& row = sample[i].row;
    const auto is_missing = [&](const auto& name) { return columns_named(row, name).empty(); };
    if (std::ranges::any_of(names, is_missing) || !has_only_titles_above(sample, i)) { continue; }
    if (used_cells(row) > 1) { return i; }
    if (!found) { found = i; }
  }
  return found;
}

/// Returns how well a header fits the rows below it; more is better.
auto fit_of(const Sample& sample, std::size_t head) {
  const std::size_t width = sample[head].row.cells.size();
  const auto rows =
      std::count_if(sample.begin() + static_cast<std::ptrdiff_t>(head), sample.end(),
                    [width](const TableHead& other) { return other.row.cells.size() == width; });
  return std::tuple(width > 1, rows, width);
}

std::optional<TableHead> best_head(const std::vector<Sample>& samples,
                                   const std::vector<std::string>& names) {
  const Sample* best = nullptr;
  std::size_t best_row = 0;
  for (const Sample& sample : samples) {
    if (sample.empty()) { continue; }
    const auto row = names.empty() ? first_below_titles(sample) : first_with(sample, names);
    // With one column, the first separator is as good as any.
    if (!row || (best != nullptr && sample[*row].row.cells.size() == 1)) { continue; }
    if (best == nullptr || fit_of(sample, *row) > fit_of(*best, best_row)) {
      best = &sample;
      best_row = *row;
    }
  }
  if (best == nullptr) { return std::nullopt; }
  return (*best)[best_row];
}

std::vector<Sentence> shown_columns(const CsvRow& row) {
  constexpr std::size_t kShownMax = 30;
  constexpr std::size_t kShownBytes = 60;
  std::vector<Sentence> names;
  for (const std::string& cell : row.cells) {
    if (cell.empty() || names.size() == kShownMax) { continue; }
    names.emplace_back(printable(utf8_prefix(folded(cell), kShownBytes)));
  }
  return names;
}

/// Finds the separator and the header in the first lines of a table, which `row.sources` then
/// points into. The header must have all `wanted` names. Capitals and spaces around a name count
/// only if several columns fit.
Result<TableHead, Problem> find_table_head(std::string_view text,
                                           const std::vector<std::string>& wanted) {
  std::vector<Sample> samples;
  const char named = named_separator(text.substr(0, text.find('\n')));
  if (std::string_view(",;\t|").find(named) != std::string_view::npos) {
    samples.push_back(sample_of(text, named, true));
  } else {
    for (const char separator : {',', ';', '\t'}) {
      samples.push_back(sample_of(text, separator, false));
    }
  }
  std::optional<TableHead> head = best_head(samples, wanted);
  if (!head) { head = best_head(samples, {}); }  // for the error
  if (!head || head->row.cells.size() > kColumnsMax) {
    return Problem{.line = 1, .message = say("sheet_no_header")};
  }
  const std::uint64_t line = head->row.line;
  for (const std::string& name : wanted) {
    const std::vector<std::size_t> found = columns_named(head->row, name);
    if (found.empty()) {
      return Problem{line, name, say("sheet_no_column", name, shown_columns(head->row))};
    }
    if (found.size() > 1) { return Problem{line, name, say("sheet_column_twice", name)}; }
    head->wanted.push_back(found.front());
  }
  return *std::move(head);
}

/// So many bytes decide the layout. The number is fixed, so the caller's pieces do not matter.
constexpr std::size_t kStartBytes = 64U << 10U;
/// Stands for a line that cannot be decoded.
constexpr std::string_view kLostLine = "\xEF\xBF\xBD";

std::vector<std::string> properties_of(const std::string& schema) {
  openai::JsonReader json(schema, {.depth = 64, .values = 100'000});
  const std::vector<std::string_view> names = json.root().child("properties").keys();
  return {names.begin(), names.end()};
}

std::size_t lines_with_text(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = text.find('\n', from);
    count += trimmed(text.substr(from, end - from)).empty() ? 0U : 1U;
    from = end + 1;
  }
  return count;
}

/// Returns whether a text is a JSON list, or an object over several lines.
bool is_one_json_value(std::string_view text) {
  text = trimmed(text);
  return text.starts_with('[') || trimmed(text.substr(0, text.find('\n'))) == "{";
}

}  // namespace

class Reader::State {
 public:
  State(Task given, bool makes_bodies) : task(std::move(given)), maker_(task, makes_bodies) {
    layout.properties = properties_of(task.schema);
  }

  void add(std::string_view bytes) {
    if (!has_started_) {
      const std::size_t taken = std::min(bytes.size(), kStartBytes - start_.size());
      start_ += bytes.substr(0, taken);
      bytes.remove_prefix(taken);
      if (bytes.empty()) { return; }
      start();
    }
    if (failure) { return; }
    decoder_.add(bytes);
    take_lines();
  }

  void finish() {
    is_finished_ = true;
    if (!has_started_) { return start(); }
    if (failure) { return; }
    decoder_.finish();
    take_lines();
  }

  std::optional<Record> next() {
    if (failure || !has_started_) { return std::nullopt; }
    if (unread().empty()) {
      if (is_finished_ && !has_records_) { fail(1, say("sheet_no_records")); }
      return std::nullopt;
    }
    const std::uint64_t first = line_;
    std::optional<Record> record = next_unnumbered();
    if (!record) { return std::nullopt; }
    for (; !lost_.empty() && lost_.front().line < line_; lost_.pop_front()) {
      const bool is_title = task.format == Format::Csv && first <= header_line_;
      if (!is_title) {
        spoil(*record, lost_.front().is_too_long ? too_long() : say("sheet_not_text"));
      }
    }
    record->line = record->problem.line = first;
    has_records_ |= record->kind == Record::Kind::Request || record->kind == Record::Kind::Bad;
    return record;
  }

  const Task task;
  Layout layout;
  std::optional<Problem> failure;

 private:
  struct LostLine {
    std::uint64_t line = 0;
    bool is_too_long = false;
  };

  void fail(std::uint64_t line, Sentence message) {
    failure = Problem{.line = line, .message = std::move(message)};
  }

  void start() {
    has_started_ = true;
    const std::string bytes = std::exchange(start_, {});
    if (auto foreign = foreign_format(bytes)) { return fail(1, *std::move(foreign)); }
    choose_encoding(bytes, task.format, layout);
    decoder_.add(bytes);
    if (is_finished_) { decoder_.finish(); }
    take_lines();
    const std::size_t lines = lines_with_text(text_);
    // A table's header is often in ASCII, whatever the encoding of its rows.
    const std::size_t records = task.format == Format::Csv && lines > 1 ? lines - 1 : lines;
    if (lost_.size() * 2 > records) { return fail(lost_.front().line, say("sheet_not_text")); }
    if (is_finished_ && lines == 0) { return fail(1, say("sheet_no_records")); }
    if (task.format == Format::JsonLines && is_one_json_value(text_)) {
      return fail(1, say("sheet_one_json"));
    }
    if (task.format == Format::Csv) { start_table(); }
  }

  void start_table() {
    Result<TableHead, Problem> head = find_table_head(text_, maker_.names());
    if (!head) {
      failure = head.error();
      const auto is_header = [&](const LostLine& lost) { return lost.line == failure->line; };
      if (std::ranges::any_of(lost_, is_header)) { fail(failure->line, say("sheet_not_text")); }
      return;
    }
    const CsvRow& row = head->row;
    layout.separator = head->separator;
    layout.columns = row.cells;
    layout.quotes_all =
        std::ranges::all_of(row.sources, [](auto source) { return source.starts_with('"'); });
    header_ = copy_of_row(row, layout);
    header_.kind = Record::Kind::Header;
    header_line_ = row.line;
    header_bytes_ = head->end - static_cast<std::size_t>(row.sources[0].data() - text_.data());
    wanted_ = std::move(head->wanted);
  }

  void take_lines() {
    text_.erase(0, std::exchange(read_bytes_, 0));
    while (const std::optional<Result<std::string>> line = decoder_.next_line()) {
      ++decoded_lines_;
      if (*line) {
        text_ += **line;
      } else {
        const bool is_too_long = line->error().message.find("over the limit") != std::string::npos;
        lost_.push_back({decoded_lines_, is_too_long});
        text_ += kLostLine;
      }
      if (!text_.ends_with('\n')) { text_ += '\n'; }
    }
  }

  [[nodiscard]] std::string_view unread() const {
    return std::string_view(text_).substr(read_bytes_);
  }

  std::string_view take(std::size_t bytes) {
    const std::string_view taken = unread().substr(0, bytes);
    read_bytes_ += bytes;
    line_ += static_cast<std::uint64_t>(std::ranges::count(taken, '\n'));
    return taken;
  }

  std::string_view take_line() {
    const std::size_t size = unread().find('\n');
    return take(size + 1).substr(0, size);
  }

  std::optional<Record> next_unnumbered() {
    if (task.format == Format::Lines) { return maker_.of_line(take_line()); }
    if (task.format == Format::JsonLines) { return maker_.of_json(take_line()); }
    if (line_ < header_line_) { return Record{.text = std::string(take_line())}; }
    if (line_ > header_line_) { return next_row(); }
    take(header_bytes_);
    return header_;
  }

  /// Returns the bytes in which a row must end: those up to the first line feed at or beyond the
  /// limit. A quote that is still open there is a mistake, and must not take all memory.
  [[nodiscard]] std::size_t window_bytes() const {
    if (unread().size() <= kRecordBytesMax) { return unread().size(); }
    return unread().find('\n', kRecordBytesMax) + 1;
  }

  std::optional<Record> next_row() {
    const bool is_full = unread().size() > kRecordBytesMax;
    const std::string_view text = unread().substr(0, window_bytes());
    CsvReader reader(text, layout.separator);
    const CsvRow row = reader.next_row();
    if (row.unclosed_line != 0 && !is_full && !is_finished_) { return std::nullopt; }
    take(text.size() - reader.rest().size());
    return maker_.of_row(row, layout, wanted_);
  }

  RecordMaker maker_;
  std::string start_;  // the first bytes, until there are enough
  bool has_started_ = false;
  bool is_finished_ = false;
  bool has_records_ = false;

  TextDecoder decoder_{kRecordBytesMax};
  std::uint64_t decoded_lines_ = 0;
  std::string text_;  // whole lines, each with its line feed
  std::size_t read_bytes_ = 0;
  std::uint64_t line_ = 1;  // of the first unread byte
  std::deque<LostLine> lost_;

  Record header_;
  std::uint64_t header_line_ = 0;
  std::size_t header_bytes_ = 0;
  std::vector<std::size_t> wanted_;
};

Reader::Reader(Task task, bool makes_bodies)
    : state_(std::make_unique<State>(std::move(task), makes_bodies)) {}
Reader::~Reader() = default;
Reader::Reader(Reader&& other) noexcept = default;
Reader& Reader::operator=(Reader&& other) noexcept = default;

void Reader::add(std::string_view bytes) { state_->add(bytes); }
void Reader::finish() { state_->finish(); }
std::optional<Record> Reader::next() { return state_->next(); }
const std::optional<Problem>& Reader::failure() const { return state_->failure; }
const Task& Reader::task() const { return state_->task; }
const Layout& Reader::layout() const { return state_->layout; }

}  // namespace murmur::sheet
