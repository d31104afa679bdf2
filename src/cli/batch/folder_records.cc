#include "cli/batch/folder_records.h"

#include <boost/asio/io_context.hpp>
#include <optional>
#include <utility>

#include "api/batches/batch_line.h"
#include "api/json/json_writer.h"
#include "batches/sheet/reader.h"
#include "cli/terminal/progress_line.h"
#include "daemon/documents/extraction.h"
#include "documents/child.h"
#include "documents/child_limits.h"
#include "documents/hint.h"

namespace murmur::cli {
namespace {

Result<document::Source> extracted_source(boost::asio::io_context& context,
                                          const AttachedFile& file) {
  Result<std::string> bytes = read_attached(file.path);
  if (!bytes) { return bytes.error(); }
  const engine::ChildCommand command{
      .program = "/proc/self/exe",
      .arguments = {std::string(extract::kChildCommand), to_word(extract::hint_of(file.name, ""))},
      .starts_at_once = true};
  std::optional<extract::Extracted<document::Document>> outcome;
  context.restart();
  const auto child = daemon::Extraction::start(
      context.get_executor(), command, *std::move(bytes), extract::kTimeMax,
      [&outcome](extract::Extracted<document::Document> ended) { outcome = std::move(ended); });
  if (!child) { return Error{file.name + " cannot be read now: " + child.error().message}; }
  while (!outcome) { context.run_one(); }
  if (!*outcome) { return Error{file.name + " " + outcome->error().reason}; }
  return std::move((*outcome)->source);
}

Result<std::string> record_of_file(boost::asio::io_context& context, const AttachedFile& file,
                                   ProgressLine& progress) {
  const Result<document::Source> source = extracted_source(context, file);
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

}  // namespace

Result<std::vector<FolderEntry>> write_folder_records(const std::vector<AttachedFile>& files,
                                                      LargeFile& records, Output& notes) {
  boost::asio::io_context context;
  ProgressLine progress(notes);
  std::vector<FolderEntry> entries;
  std::uint64_t lines = 0;
  for (const AttachedFile& file : files) {
    if (records.size() > openai::kBatchFileBytesMax) { break; }
    progress.show("reading file " + std::to_string(entries.size() + 1) + " of " +
                  std::to_string(files.size()) + ": " + file.name);
    const Result<std::string> record = record_of_file(context, file, progress);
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

}  // namespace murmur::cli
