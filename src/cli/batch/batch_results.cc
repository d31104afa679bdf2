#include "cli/batch/batch_results.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "api/json/json_members.h"
#include "base/csv.h"
#include "batches/sheet/results.h"
#include "cli/terminal/layout.h"
#include "platform/file.h"

namespace murmur::cli {
namespace {

using RecordAnswers = std::map<std::uint64_t, sheet::Answer>;
using TakeAnswer = std::function<void(std::uint64_t line, sheet::Answer answer)>;

Result<void, AskFailure> each_answer(BatchClient& client, const std::string& file_id,
                                     const TakeAnswer& take) {
  if (file_id.empty()) { return {}; }
  const BatchClient::Reply<LargeFile> file = client.file_content(file_id);
  if (!file) { return file.error(); }
  const Result<void> read = file->each_line([&](std::string_view text) {
    openai::JsonReader json(text, {.depth = 80, .values = 1U << 20U});
    std::uint64_t line = 0;
    openai::MemberReader{json.root()["murmur"]}("line", line);
    take(line, sheet::answer_of_result_line(text));
  });
  if (!read) { return AskFailure{read.error().message}; }
  return {};
}

/// Returns the results for a list of the files' names. The node's own would repeat each file's
/// text, and lack the files that could not be read.
Result<LargeFile> folder_results(sheet::Task task, const std::vector<FolderEntry>& folder,
                                 RecordAnswers answers, const std::string& out) {
  const bool is_json = format_by_name(out) == sheet::Format::JsonLines;
  task.format = is_json ? sheet::Format::JsonLines : sheet::Format::Csv;
  task.prompt = "{file}";
  task.column.clear();
  sheet::Reader reader(std::move(task), false);
  if (!is_json) { reader.add("file\n"); }
  for (const FolderEntry& entry : folder) {
    openai::JsonWriter json;
    json.begin_object().member("file", entry.name).end_object();
    reader.add((is_json ? json.take() : csv_text_cell(entry.name)) + "\n");
  }
  reader.finish();
  Result<LargeFile> results = LargeFile::temporary();
  if (!results) { return results; }
  const std::uint64_t first_line = is_json ? 1 : 2;
  while (const std::optional<sheet::Record> record = reader.next()) {
    sheet::Answer answer;
    if (record->line >= first_line) {
      const FolderEntry& entry = folder.at(record->line - first_line);
      answer = entry.line == 0 ? sheet::Answer{sheet::Answer::State::Failed, entry.cause}
                               : std::move(answers[entry.line]);
    }
    const Result<void> added = results->append(result_text(reader, *record, answer));
    if (!added) { return added.error(); }
  }
  return results;
}

Result<void> deliver_results(const LargeFile& results, const std::string& out, Output& output) {
  if (!out.empty()) { return results.copy_to(out); }
  if (!output.is_terminal()) {
    return results.each_piece([&](std::string_view piece) { output.write(piece); });
  }
  return results.each_line([&](std::string_view line) { output.write(without_controls(line)); });
}

}  // namespace

bool is_destination(const std::string& out, const std::string& path) {
  const auto written =
      out.empty() ? platform::status_of(platform::kOutput) : platform::status_of(out);
  const auto other =
      path == "-" ? platform::status_of(platform::kInput) : platform::status_of(path);
  return written && other && written->kind == platform::FileStatus::Kind::Regular &&
         written->identity == other->identity;
}

Result<void> check_destination(const std::string& out) {
  if (out.empty()) { return {}; }
  const std::filesystem::path path(out);
  std::error_code error;
  if (!path.has_filename() || std::filesystem::is_directory(path, error)) {
    return Error{"--out " + out + " is a folder; name a file"};
  }
  if (path.extension() == ".xlsx" || path.extension() == ".xls" || path.extension() == ".ods") {
    return Error{"--out " + out + ": results are text; name a .csv file, which spreadsheets open"};
  }
  const bool exists = std::filesystem::exists(path, error);
  if (platform::may_write((exists ? path : path.parent_path() / ".").string())) { return {}; }
  const std::string cause = std::generic_category().message(errno);
  return Error{"--out " + out + ": cannot be written: " + cause};
}

Result<BatchFaults, AskFailure> write_batch_results(BatchClient& client, const BatchStatus& batch,
                                                    const std::vector<FolderEntry>& folder,
                                                    const std::string& out, Output& output) {
  const Result<sheet::Task> task = sheet::parse_task(batch.task);
  BatchFaults faults;
  RecordAnswers answers;
  std::map<std::string, std::uint64_t> labels;
  const TakeAnswer take = [&](std::uint64_t line, sheet::Answer answer) {
    if (!folder.empty()) { answers[line] = answer; }
    if (task) { answer = checked_answer(*task, std::move(answer)); }
    if (task && std::ranges::count(task->labels, answer.text) > 0) { ++labels[answer.text]; }
    if (answer.state == sheet::Answer::State::Failed) { faults.add(line, answer.text); }
    if (answer.state == sheet::Answer::State::CutOff) {
      faults.add(line, "the answer is cut off; raise --max-tokens, or the node's --ctx");
    }
  };
  // Responses to request lines have the form of their endpoint, and are the user's to judge.
  for (const std::string& id : {task ? batch.output_file_id : "", batch.error_file_id}) {
    if (const auto read = each_answer(client, id, take); !read) { return read.error(); }
  }
  constexpr std::uint64_t kMany = 20;
  if (labels.size() == 1 && labels.begin()->second >= kMany) {
    faults.only_label = labels.begin()->first;
  }
  Result<void> written;
  if (task && !folder.empty()) {
    const Result<LargeFile> results = folder_results(*task, folder, std::move(answers), out);
    written = results ? deliver_results(*results, out, output) : results.error();
  } else {
    const BatchClient::Reply<LargeFile> results = client.results(batch.id);
    if (!results) { return results.error(); }
    written = deliver_results(*results, out, output);
  }
  if (!written) { return AskFailure{written.error().message}; }
  return faults;
}

}  // namespace murmur::cli
