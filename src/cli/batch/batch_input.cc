#include "cli/batch/batch_input.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "api/batches/batch_line.h"
#include "api/json/json_reader.h"
#include "base/hex.h"
#include "base/trim.h"
#include "batches/sheet/prompt_parts.h"
#include "batches/sheet/reader.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/upload.h"
#include "cli/batch/batch_results.h"
#include "net/crypto/sha256.h"
#include "platform/key_spelling.h"
#include "platform/text_decoder.h"

namespace murmur::cli {
namespace {

using sheet::Format;

constexpr openai::JsonReader::Limits kBatchLineLimits{.depth = 80, .values = 1U << 20U};

/// Returns the first lines with text, as far as they can be decoded.
std::vector<std::string> opening_lines(const LargeFile& file) {
  constexpr std::size_t kLinesMax = 20;
  std::vector<std::string> lines;
  TextDecoder decoder(openai::kBatchLineBytesMax);
  for (std::size_t at = 0;
       at < std::min(file.size(), 2 * openai::kBatchLineBytesMax) && lines.size() < kLinesMax;) {
    const Result<std::string> piece = file.piece_at(at);
    if (!piece) { break; }  // the check of the whole file reports it
    decoder.add(*piece);
    at += piece->size();
    if (at == file.size()) { decoder.finish(); }
    while (const auto line = decoder.next_line()) {
      if (*line && !trimmed(**line).empty() && lines.size() < kLinesMax) {
        lines.push_back(**line);
      }
    }
  }
  return lines;
}

Format format_of_input(const BatchOptions& options, const LargeFile& file) {
  if (!options.format.empty()) {
    return format_by_name("input." + options.format).value_or(Format::Lines);
  }
  if (const std::optional<Format> named = format_by_name(options.input)) { return *named; }
  const std::vector<std::string> lines = opening_lines(file);
  if (!lines.empty() && !openai::JsonReader(lines.front(), kBatchLineLimits).problem()) {
    return Format::JsonLines;
  }
  const auto is_column = [](const sheet::PromptPart& part) {
    return !part.name.empty() && part.name != "line" && part.name != "text";
  };
  const bool has_columns = !options.task.column.empty() ||
                           std::ranges::any_of(sheet::prompt_parts(options.task.prompt), is_column);
  return has_columns ? Format::Csv : Format::Lines;
}

/// Completes the task of the command line, and checks it as a node does.
Result<sheet::Task> whole_task(const BatchOptions& options, Format format) {
  sheet::Task task = options.task;
  task.format = format;
  if (trimmed(options.schema).starts_with('{')) {
    openai::JsonReader json(options.schema, kBatchLineLimits);
    if (json.problem()) { return Error{"--schema: is neither a file nor a valid JSON object"}; }
    task.schema = json.root().json();
  } else if (!options.schema.empty()) {
    const Result<std::string> schema = read_schema(options.schema);
    if (!schema) { return schema.error(); }
    task.schema = *schema;
  }
  Result<sheet::Task> checked = sheet::parse_task(task_json(task));
  if (checked || checked.error().message.starts_with("prompt")) { return checked; }
  return Error{"--" + checked.error().message};
}

Result<BatchInput> open_folder_input(const BatchOptions& options, Output& notes) {
  if (!options.task.column.empty() || !options.format.empty()) {
    return Error{"--column and --format are not for a folder; each file is one record"};
  }
  Result<sheet::Task> task = whole_task(options, Format::JsonLines);
  if (!task) { return task.error(); }
  task->column = "text";
  Result<FoundFiles> found = find_files_below(options.input, openai::kBatchRequestsMax);
  if (!found) { return found.error(); }
  note_skipped(found->skipped, notes);
  // A shell has made the file for standard output before the command begins.
  std::erase_if(found->files, [](const auto& file) { return is_destination("", file.path); });
  const auto is_out = [&](const auto& file) { return is_destination(options.out, file.path); };
  if (std::ranges::any_of(found->files, is_out)) {
    return Error{"--out " + options.out +
                 " is one of the folder's files; choose a file outside it"};
  }
  Result<LargeFile> file = LargeFile::temporary();
  if (!file) { return file.error(); }
  Result<std::vector<FolderEntry>> entries = write_folder_records(found->files, *file, notes);
  if (!entries) { return entries.error(); }
  if (file->size() == 0) { return Error{options.input + ": none of its files can be read"}; }
  return BatchInput{
      .file = *std::move(file), .task = *std::move(task), .folder = *std::move(entries)};
}

Result<BatchInput> open_file_input(const BatchOptions& options) {
  if (is_destination(options.out, options.input == "-" ? "/dev/stdin" : options.input)) {
    return Error{"the results would overwrite the input; choose another file with --out"};
  }
  Result<LargeFile> file = LargeFile::open(options.input, openai::kBatchFileBytesMax);
  if (!file) { return file.error(); }
  BatchInput input{.file = *std::move(file)};
  if (options.task.prompt.empty()) { return input; }
  Result<sheet::Task> task = whole_task(options, format_of_input(options, input.file));
  if (!task) { return task.error(); }
  input.task = *std::move(task);
  return input;
}

Result<void> check_records(BatchInput& input) {
  sheet::Reader reader(*input.task, false);
  const auto count = [&] {
    while (const std::optional<sheet::Record> record = reader.next()) {
      if (record->kind == sheet::Record::Kind::Request) { ++input.requests; }
      if (record->kind == sheet::Record::Kind::Bad) {
        input.bad.add(record->line, record->problem.message);
      }
    }
  };
  Result<void> read = input.file.each_piece([&](std::string_view piece) {
    reader.add(piece);
    count();
  });
  reader.finish();
  count();
  if (read && reader.failure()) { return Error{input.name + ": " + reader.failure()->message}; }
  if (input.task->column.empty() && sheet::prompt_parts(input.task->prompt).size() == 1) {
    input.columns = reader.layout().columns;
  }
  return read;
}

std::optional<std::string> endpoint_of_requests(const LargeFile& file) {
  for (const std::string& line : opening_lines(file)) {
    openai::JsonReader json(line, kBatchLineLimits);
    const std::optional<std::string_view> url = json.root()["url"].text();
    if (url && openai::batch_format(*url)) { return std::string(*url); }
  }
  return std::nullopt;
}

Result<void> check_request_lines(BatchInput& input) {
  const std::optional<std::string> endpoint = endpoint_of_requests(input.file);
  if (!endpoint) {
    return Error{"a prompt is missing before " + input.name + "; only request lines, with a " +
                 "\"url\" such as \"/v1/chat/completions\", need none"};
  }
  input.endpoint = *endpoint;
  openai::BatchReader reader(*endpoint);
  const auto count = [&] {
    while (const std::optional<openai::BatchLine> line = reader.next()) {
      line->error ? input.bad.add(line->number, line->error->message) : void(++input.requests);
    }
  };
  Result<void> read = input.file.each_piece([&](std::string_view piece) {
    reader.add(piece);
    count();
  });
  reader.finish();
  count();
  if (read && reader.failure()) { return Error{input.name + ": " + reader.failure()->message}; }
  return read;
}

Result<void> check_batch_input(BatchInput& input) {
  if (input.file.size() > openai::kBatchFileBytesMax) {
    return Error{input.name + ": has more than " +
                 std::to_string(openai::kBatchFileBytesMax >> 20U) + " MB of text; split it"};
  }
  if (Result<void> good = input.task ? check_records(input) : check_request_lines(input); !good) {
    return good;
  }
  const std::uint64_t records = input.requests + input.bad.count;
  if (records > openai::kBatchRequestsMax) {
    return Error{input.name + ": has " + std::to_string(records) + " records, but a batch can " +
                 "have " + std::to_string(openai::kBatchRequestsMax) + "; split it"};
  }
  if (input.requests > 0) { return {}; }
  const auto& [line, cause] = *input.bad.first.begin();
  return Error{input.name + ": no record is good; " + record_name(input.folder, line) + ": " +
               cause};
}

}  // namespace

void BatchFaults::add(std::uint64_t line, std::string cause) {
  ++count;
  first.emplace(line, std::move(cause));
  if (first.size() > kKeptMax) { first.erase(std::prev(first.end())); }
}

Result<BatchInput> read_batch_input(const BatchOptions& options, Output& notes) {
  std::error_code error;
  const bool is_folder =
      options.input != "-" && std::filesystem::is_directory(options.input, error);
  Result<BatchInput> input =
      is_folder ? open_folder_input(options, notes) : open_file_input(options);
  if (!input) { return input; }
  input->name = options.input == "-" ? "standard input" : options.input;
  if (const Result<void> good = check_batch_input(*input); !good) { return good.error(); }
  crypto::Sha256 hash;
  hash.add(options.models + "\n" + (input->task ? task_json(*input->task) : "") + "\n");
  const Result<void> read =
      input->file.each_piece([&](std::string_view piece) { hash.add(piece); });
  if (!read) { return read.error(); }
  input->fingerprint = to_hex(hash.finish());
  return input;
}

std::string record_name(const std::vector<FolderEntry>& folder, std::uint64_t line) {
  const auto entry = std::ranges::find(folder, line, &FolderEntry::line);
  return entry == folder.end() ? "line " + std::to_string(line) : entry->name;
}

std::optional<Format> format_by_name(const std::string& path) {
  const std::string ending = std::filesystem::path(path).extension();
  const auto is = [&](std::string_view other) { return is_same_key(ending, other); };
  if (is(".csv") || is(".tsv") || is(".tab")) { return Format::Csv; }
  if (is(".jsonl") || is(".ndjson") || is(".json")) { return Format::JsonLines; }
  return std::nullopt;
}

}  // namespace murmur::cli
