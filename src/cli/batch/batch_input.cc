#include "cli/batch/batch_input.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "api/batches/batch_line.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/encoding.h"
#include "base/key_spelling.h"
#include "base/text.h"
#include "batches/sheet/reader.h"
#include "batches/sheet/task.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/upload.h"
#include "cli/batch/batch_results.h"
#include "cli/terminal/output.h"
#include "daemon/indexing/extraction.h"

#include "base/text_decoder.h"
#include "documents/extract.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

using platform::File;

constexpr std::size_t kFilePieceBytes = 64U << 10U;

}  // namespace

Result<LargeFile> LargeFile::temporary() {
  std::error_code error;
  std::string folder = std::filesystem::temp_directory_path(error).string();
  if (error) { folder = "/tmp"; }

  LargeFile file("a temporary file in " + folder + " (TMPDIR chooses the folder)");
  file.file_ = File::temporary(folder);
  if (!file.file_) { return file.cannot_be("written"); }
  return file;
}

Result<LargeFile> LargeFile::open(const std::string& path, std::size_t bytes_max) {
  const bool is_piped = path == "-";
  LargeFile file(is_piped ? "standard input" : path);
  file.file_ = is_piped ? File::duplicate(platform::kInput) : File::open(path, File::kRead);
  const auto status = file.file_ ? platform::status_of(file.file_.descriptor()) : std::nullopt;
  if (!status) { return file.cannot_be("read"); }
  if (is_piped || status->kind != platform::FileStatus::Kind::Regular) {
    return file.temporary_copy(bytes_max);
  }
  file.size_ = status->bytes;
  return file;
}

Result<LargeFile> LargeFile::temporary_copy(std::size_t bytes_max) const {
  Result<LargeFile> copy = temporary();
  std::string piece(kFilePieceBytes, '\0');
  while (copy && copy->size() <= bytes_max) {
    const std::int64_t got = platform::read_some(file_.descriptor(), piece);
    if (got == 0) { break; }

    if (got < 0) { return cannot_be("read"); }
    const Result<void> added = copy->append({piece.data(), static_cast<std::size_t>(got)});
    if (!added) { return added.error(); }
  }
  return copy;
}

Error LargeFile::cannot_be(const char* verb) const {
  const std::string cause = std::generic_category().message(errno);
  return Error{name_ + ": cannot be " + verb + ": " + cause};
}

Result<std::string> LargeFile::piece_at(std::size_t offset) const {
  std::string piece(std::min(kFilePieceBytes, size_ - offset), '\0');
  const std::int64_t got = file_.read_at(offset, piece);
  if (got < 0) { return cannot_be("read"); }
  if (got == 0) { return Error{name_ + ": changed while it was read; try again"}; }
  piece.resize(static_cast<std::size_t>(got));
  return {boost::system::in_place_value, std::move(piece)};
}

Result<void> LargeFile::each_piece(const std::function<void(std::string_view)>& take) const {
  for (std::size_t offset = 0; offset < size_;) {
    const Result<std::string> piece = piece_at(offset);
    if (!piece) { return piece.error(); }
    take(*piece);
    offset += piece->size();
  }
  return {};
}

Result<void> LargeFile::each_line(const std::function<void(std::string_view)>& take) const {
  std::string line;
  Result<void> read = each_piece([&](std::string_view piece) {
    for (std::size_t end = 0; (end = piece.find('\n')) != std::string_view::npos;) {
      take(line.append(piece.substr(0, end + 1)));
      line.clear();
      piece.remove_prefix(end + 1);
    }
    line += piece;
  });
  if (read && !line.empty()) { take(line); }
  return read;
}

Result<void> LargeFile::append(std::string_view bytes) {
  if (!file_.seek(size_) || !file_.write(bytes)) { return cannot_be("written"); }
  size_ += bytes.size();
  return {};
}

Result<void> LargeFile::write_to(const LargeFile& copy) const {
  if (!copy.file_) { return copy.cannot_be("written"); }
  Result<void> written;
  const Result<void> read = each_piece([&](std::string_view piece) {
    if (written && !copy.file_.write(piece)) { written = copy.cannot_be("written"); }
  });
  return read ? written : read;
}

Result<void> LargeFile::copy_to(const std::string& path) const {
  namespace fs = std::filesystem;
  LargeFile copy(path);
  const auto older = platform::status_of(path);
  if (older && older->kind != platform::FileStatus::Kind::Regular) {  // a pipe or a device
    copy.file_ = File::open(path, File::kWrite);
    return write_to(copy);
  }
  std::error_code error;
  const std::string target = older ? fs::canonical(path, error).string() : path;
  const std::string beside = target + ".part" + std::to_string(platform::own_process_id());
  const bool is_shared = !older || !older->is_private;
  copy.file_ =
      File::open(beside, File::kWrite | File::kNew | (is_shared ? unsigned{File::kShared} : 0U));
  if (copy.file_ && older) {
    fs::permissions(beside, fs::status(target, error).permissions(), error);
  }
  Result<void> written = write_to(copy);
  if (written && !(copy.file_.sync() && platform::replace_file(beside, target))) {
    written = copy.cannot_be("written");
  }
  if (!written && copy.file_) { platform::remove_file(beside); }
  return written;
}

namespace {

Result<document::Source> extracted_source(boost::asio::io_context& context, const std::string& name,
                                          std::string bytes, const extract::Hint& hint) {
  const bool is_picture = extract::is_scannable(bytes);
  std::optional<Result<document::Document>> outcome;
  context.restart();
  const auto child = daemon::Extraction::of_document(
      context.get_executor(), {}, to_word(hint),
      std::make_shared<const std::string>(std::move(bytes)),
      [&outcome](Result<document::Document> ended) { outcome = std::move(ended); });

  while (!outcome) { context.run_one(); }
  if (!*outcome) { return Error{name + " " + outcome->error().message}; }
  // Only a node recognises text, for a question.
  if ((*outcome)->source.text == extract::kOnlyScans) {
    return Error{name + " " + (is_picture ? say("file_picture") : say("file_scan"))};
  }
  return std::move((*outcome)->source);
}

Result<std::string> record_of_file(boost::asio::io_context& context, const AttachedFile& file,
                                   const std::string& encoding, ProgressLine& progress) {
  Result<std::string> bytes = read_attached(file.path);
  if (!bytes) { return bytes.error(); }
  extract::Hint hint = extract::hint_of(file.name, "");
  hint.charset = encoding;
  const Result<document::Source> source =
      extracted_source(context, file.name, *std::move(bytes), hint);
  if (!source) { return source.error(); }
  openai::JsonWriter out;
  std::string line =
      out.begin_object().member("file", file.name).member("text", source->text).end_object().take();
  if (line.size() > sheet::kRecordBytesMax) {
    return Error{file.name + " has more than " + std::to_string(sheet::kRecordBytesMax >> 20U) +
                 " MB of text; split it, or read it with murmur ask --file"};
  }
  for (const Sentence& gap : source->gaps) { progress.say(file.name + ": " + gap); }
  return {boost::system::in_place_value, std::move(line) + "\n"};
}

/// Appends a JSON line {"file", "text"} for each file that has text, which a child process extracts
/// as for documents. Names the other files on `notes`. Returns an entry for each file, but stops
/// once `records` is too large for a batch.
Result<std::vector<FolderEntry>> write_folder_records(const std::vector<AttachedFile>& files,
                                                      const std::string& encoding,
                                                      LargeFile& records, Output& notes) {
  boost::asio::io_context context;
  ProgressLine progress(notes);
  std::vector<FolderEntry> entries;
  std::uint64_t lines = 0;
  for (const AttachedFile& file : files) {
    if (records.size() > openai::kBatchFileBytesMax) { break; }
    progress.show("reading file " + std::to_string(entries.size() + 1) + " of " +
                  std::to_string(files.size()) + ": " + file.name);
    const Result<std::string> record = record_of_file(context, file, encoding, progress);
    if (!record) {
      progress.say(record.error().message);
      entries.push_back({.name = file.name, .cause = record.error().message});
      continue;
    }
    if (const Result<void> added = records.append(*record); !added) { return added.error(); }
    entries.push_back({.name = file.name, .line = ++lines});
  }
  return entries;
}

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
  Result<std::vector<FolderEntry>> entries =
      write_folder_records(found->files, task->encoding, *file, notes);
  if (!entries) { return entries.error(); }
  if (file->size() == 0) { return Error{options.input + ": none of its files can be read"}; }
  return BatchInput{
      .file = *std::move(file), .task = *std::move(task), .folder = *std::move(entries)};
}

/// Replaces a workbook by its sheet as CSV.
Result<void> take_sheet(BatchInput& input, const std::string& sheet) {
  if (input.file.size() > document::kTextBytesMax) {
    return Error{input.name + " is too large as a workbook; save its sheet as CSV"};
  }
  std::string bytes;
  Result<void> read = input.file.each_piece([&](std::string_view piece) { bytes += piece; });
  if (!read) { return read; }
  boost::asio::io_context context;
  const Result<document::Source> table = extracted_source(
      context, input.name, std::move(bytes), {extract::Hint::Format::Sheet, false, sheet});
  if (!table) { return table.error(); }
  Result<LargeFile> file = LargeFile::temporary();
  if (!file) { return file.error(); }
  input.file = *std::move(file);
  input.remarks.assign(table->gaps.begin(), table->gaps.end());
  return input.file.append("\xEF\xBB\xBF" + table->text);  // Excel needs the mark for the results
}

/// A node sees only the start of a file before it has to choose, but this sees all.
Result<void> choose_encoding(BatchInput& input, std::string_view start) {
  if (!input.task->encoding.empty() || wide_encoding_of(start) ||
      start.starts_with("\xEF\xBB\xBF")) {
    return {};
  }
  std::string sample;
  Result<void> read =
      input.file.each_line([&](std::string_view line) { add_telling_sample(line, sample); });
  const std::string guess = guess_encoding(sample);
  if (guess.empty() || !is_known_encoding(guess)) { return read; }
  // A stored batch is found by its task, which names no encoding that the node takes by itself.
  const std::string nodes = sheet::encoding_by_start(start);
  if (guess != kWesternEncoding || (!nodes.empty() && nodes != guess)) {
    input.task->encoding = guess;
  }
  input.remarks.push_back("its encoding is a guess (" + guess +
                          "); if letters are wrong, give the right one with --encoding");
  return read;
}

Error too_large(const std::string& name) {
  return {name + ": has more than " + std::to_string(openai::kBatchFileBytesMax >> 20U) +
          " MB of text; split it"};
}

Result<BatchInput> open_file_input(const BatchOptions& options, const std::string& name) {
  if (is_destination(options.out, options.input)) {
    return Error{"the results would overwrite the input; choose another file with --out"};
  }
  Result<LargeFile> file = LargeFile::open(options.input, openai::kBatchFileBytesMax);
  if (!file) { return file.error(); }
  if (file->size() > openai::kBatchFileBytesMax) { return too_large(name); }
  BatchInput input{.file = *std::move(file), .name = name};
  if (options.task.prompt.empty()) { return input; }
  const Result<std::string> start =
      input.file.size() > 0 ? input.file.piece_at(0) : Result<std::string>();
  if (!start) { return start.error(); }
  const bool is_workbook = extract::is_zip(*start);
  if (!is_workbook && !options.sheet.empty()) {
    return Error{"--sheet is only for XLSX and ODS workbooks"};
  }
  Result<sheet::Task> task =
      whole_task(options, is_workbook ? Format::Csv : format_of_input(options, input.file));
  if (!task) { return task.error(); }
  input.task = *std::move(task);
  const Result<void> ready =
      is_workbook ? take_sheet(input, options.sheet) : choose_encoding(input, *start);
  if (!ready) { return ready.error(); }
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
    const sheet::Layout& layout = reader.layout();
    std::string guesses = layout.titles == 0 ? "" : "the header is taken to stand below a title, ";
    if (layout.separator == ';' || layout.separator == '\t') {
      guesses += layout.separator == ';' ? "the separator is taken to be a semicolon, "
                                         : "the separator is taken to be a tab, ";
    }
    if (!guesses.empty()) {
      input.remarks.push_back(guesses + "which --column NAME settles if it is wrong");
    }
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
      if (line->error) {
        input.bad.add(line->number, line->error->message);
      } else {
        ++input.requests;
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
  return read;
}

Result<void> check_batch_input(BatchInput& input) {
  if (input.file.size() > openai::kBatchFileBytesMax) { return too_large(input.name); }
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
  const std::string name = options.input == "-" ? "standard input" : options.input;
  Result<BatchInput> input =
      is_folder ? open_folder_input(options, notes) : open_file_input(options, name);
  if (!input) { return input; }
  input->name = name;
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
  const std::string ending = std::filesystem::path(path).extension().string();
  const auto is = [&](std::string_view other) { return is_same_key(ending, other); };
  if (is(".csv") || is(".tsv") || is(".tab")) { return Format::Csv; }
  if (is(".jsonl") || is(".ndjson") || is(".json")) { return Format::JsonLines; }
  return std::nullopt;
}

}  // namespace murmur::cli
