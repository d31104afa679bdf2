#include "batches/sheet/reader.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/csv.h"
#include "base/mime.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"
#include "base/text_decoder.h"
#include "batches/sheet/record_maker.h"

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

constexpr std::size_t kColumnsMax = 16'384;  // as in Excel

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

/// Finds the header, which must have each of `names` once, and adds their places to `wanted`.
Result<TableHead, Problem> head_with(std::string_view text, const std::vector<std::string>& names,
                                     std::vector<std::size_t>& wanted) {
  std::optional<TableHead> head = find_table_head(text, names);
  if (!head) { head = find_table_head(text); }  // for the error
  if (!head || head->row.cells.size() > kColumnsMax) {
    return Problem{.line = 1, .message = say("sheet_no_header")};
  }
  const std::uint64_t line = head->row.line;
  for (const std::string& name : names) {
    const std::vector<std::size_t> found = columns_named(head->row, name);
    if (found.empty()) {
      return Problem{line, name, say("sheet_no_column", name, shown_columns(head->row))};
    }
    if (found.size() > 1) { return Problem{line, name, say("sheet_column_twice", name)}; }
    wanted.push_back(found.front());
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
  while (!text.empty()) { count += trimmed(take_before(text, "\n")).empty() ? 0U : 1U; }
  return count;
}

/// Unless `is_whole`, the bytes may end within a character.
std::string encoding_of_lines(std::string_view bytes, bool is_whole) {
  if (wide_encoding_of(bytes) || bytes.starts_with("\xEF\xBB\xBF")) { return {}; }
  return guess_encoding(is_whole ? bytes : bytes.substr(0, bytes.find_last_of("\r\n")));
}

/// Returns whether a text is a JSON list, or an object over several lines.
bool is_one_json_value(std::string_view text) {
  text = trimmed(text);
  return text.starts_with('[') || trimmed(text.substr(0, text.find('\n'))) == "{";
}

}  // namespace

std::string encoding_by_start(std::string_view bytes) {
  return encoding_of_lines(bytes.substr(0, kStartBytes), bytes.size() < kStartBytes);
}

Result<Preview> preview_of(std::string_view bytes, const std::string& encoding, bool is_whole) {
  constexpr std::size_t kRowsMax = 50;
  if (auto foreign = foreign_format(bytes)) { return Error{*std::move(foreign)}; }
  if (!wide_encoding_of(bytes) && bytes.substr(0, bytes.find('\n')).contains('\0')) {
    return Error{say("sheet_not_text")};
  }
  Preview it{.guess = encoding_of_lines(bytes, is_whole)};
  // The user chooses among encodings that the node can read.
  if (!it.guess.empty() && !is_known_encoding(it.guess)) { it.guess = kWesternEncoding; }
  TextDecoder decoder(kRecordBytesMax);
  decoder.assume(encoding.empty() ? it.guess : encoding);
  decoder.add(bytes);
  if (is_whole || bytes.find_first_of("\r\n") == std::string_view::npos) { decoder.finish(); }
  while (const auto line = decoder.next_line()) {
    it.text += *line ? **line : std::string(kLostLine) + '\n';
  }
  const std::optional<TableHead> head = find_table_head(it.text);
  if (!head) { return it; }
  it.table.push_back(head->row.cells);
  CsvReader rows(std::string_view(it.text).substr(head->end),
                 head->row.cells.size() == 1 ? '\n' : head->separator);
  while (!rows.at_end() && it.table.size() < kRowsMax) {
    if (CsvRow row = rows.next_row(); used_cells(row) > 0) {
      it.table.push_back(std::move(row.cells));
    }
  }
  return it;
}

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
    decoder_.assume(task.encoding.empty() ? encoding_by_start(bytes) : task.encoding);
    layout.has_mark |= task.format == Format::Csv && !task.encoding.empty();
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
    Result<TableHead, Problem> head = head_with(text_, maker_.names(), wanted_);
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
    layout.titles = lines_with_text(std::string_view(text_).substr(0, head->end - header_bytes_));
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
