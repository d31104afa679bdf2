// A user's file for a batch. The first two bytes choose the task, and the rest is the file.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/csv.h"
#include "base/result.h"
#include "base/text.h"
#include "batches/sheet/task.h"
#include "batches/sheet/whole_file.h"
#include "pieces.h"

namespace murmur::fuzz {
namespace {

using sheet::Format;

sheet::Task task_for(std::uint8_t choice) {
  sheet::Task task{.prompt = "P", .format = static_cast<Format>(choice % 3)};
  if (task.format != Format::Lines) {
    task.column = (choice & 4U) != 0 ? "a" : "";
    task.prompt = (choice & 8U) != 0 ? "{b} {{c}}" : "P";
  }
  if ((choice & 16U) != 0) {
    task.labels = {"a", "=b"};
  } else if ((choice & 32U) != 0) {
    task.schema = R"({"properties":{"a":{},"b":{}}})";
  }
  return task;
}

void check_lines(const sheet::WholeFile& file, Format format) {
  std::uint64_t lines = 0;
  for (std::string_view rest = file.results; !rest.empty(); ++lines) {
    const std::string_view line = rest.substr(0, rest.find('\n') + 1);
    MURMUR_ASSERT(!line.empty());
    MURMUR_ASSERT(format != Format::JsonLines || line.size() <= 2 || json_of(line));
    rest.remove_prefix(line.size());
  }
  MURMUR_ASSERT(lines >= file.records.back().line);
}

/// A table of results must have a row for each record again, whatever the cells hold.
void check_table(const sheet::Task& task, std::string_view bytes) {
  sheet::Reader reader(task, false);
  reader.add(bytes);
  reader.finish();
  while (const auto record = reader.next()) {
    if (record->kind == sheet::Record::Kind::Filler) { continue; }
    const sheet::Layout& layout = reader.layout();
    std::string text = result_text(reader, *record, {sheet::Answer::State::Done, record->text});
    if (layout.has_mark && record->line == 1) { text.erase(0, 3); }
    CsvReader table(text, layout.separator);
    const CsvRow row = table.next_row();
    MURMUR_ASSERT(table.at_end());
    MURMUR_ASSERT(!row.has_stray_quote);
    MURMUR_ASSERT(row.cells.size() >= layout.columns.size() + 3);
    MURMUR_ASSERT(!row.cells[layout.columns.size()].starts_with('='));
  }
}

void read_file(std::uint8_t choice, std::uint8_t seed, std::string bytes) {
  const sheet::Task task = task_for(choice);
  // Pieces matter only beyond the bytes that the reader collects first.
  if (seed == 255 && bytes.starts_with("LONG")) {
    bytes = "a,b\n" + std::string(65'500, 'x') + ",y\n" + bytes;
  }
  // The model repeats the record, so its answers are fuzzed too.
  const auto echo = [](const sheet::Record& record) {
    return sheet::Answer{static_cast<sheet::Answer::State>(record.line % 4), record.text, "m"};
  };
  const sheet::WholeFile file = sheet::read_pieces(task, {bytes}, echo);
  const sheet::WholeFile split = sheet::read_pieces(task, pieces_of(bytes, seed), echo);
  MURMUR_ASSERT(file.results == split.results);
  MURMUR_ASSERT(file.records.size() == split.records.size());
  MURMUR_ASSERT(file.failure.has_value() == file.records.empty());
  if (file.failure) { return; }
  MURMUR_ASSERT(is_valid_utf8(file.results));
  std::uint64_t line = 0;
  for (const sheet::Record& record : file.records) {
    MURMUR_ASSERT(record.line > line);
    line = record.line;
    MURMUR_ASSERT(record.kind == sheet::Record::Kind::Bad || json_of(record.body));
  }
  task.format == Format::Csv ? check_table(task, bytes) : check_lines(file, task.format);
}

}  // namespace
}  // namespace murmur::fuzz

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) { return 0; }
  const std::string bytes(reinterpret_cast<const char*>(data) + 2, size - 2);
  murmur::fuzz::read_file(data[0], data[1], bytes);
  (void)murmur::sheet::answer_of_result_line(bytes);
  (void)murmur::sheet::prompt_parts(bytes);
  if (const auto task = murmur::sheet::parse_task(bytes)) {
    MURMUR_ASSERT(murmur::sheet::parse_task(task_json(*task)).has_value());
  }
  return 0;
}
