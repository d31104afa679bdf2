#include "server/jobs/batch_routes.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/attachments/reading_json.h"
#include "api/batches/batch_line.h"
#include "api/batches/objects.h"
#include "api/batches/upload_form.h"
#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "api/json/sentence_json.h"
#include "base/encoding.h"
#include "base/numbers.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text_encoding.h"
#include "batches/jobs/paging.h"
#include "batches/jobs/stored_batches.h"
#include "batches/sheet/reader.h"
#include "batches/sheet/results.h"
#include "batches/sheet/task.h"
#include "server/attachments/file_loader.h"
#include "server/jobs/job_call.h"

namespace murmur::http {
namespace {

using openai::Field;

/// Deep enough for the schema of a task.
constexpr openai::JsonReader::Limits kOrderLimits{.depth = 64, .values = 200'000};
constexpr std::int64_t kWindowHoursMax = 720;
// OpenAI's limits on metadata.
constexpr std::size_t kMetadataPairsMax = 16;
constexpr std::size_t kMetadataKeyCharactersMax = 64;
constexpr std::size_t kMetadataValueCharactersMax = 512;

std::int64_t read_window_seconds(const Field& window) {
  std::string_view text = window.text().value_or("24h");
  const std::int64_t hours = take_leading<std::int64_t>(text).value_or(0);
  if (text != "h" || hours < 1 || hours > kWindowHoursMax) {
    window.complain(R"(must be a number of hours from "1h" to "720h", such as "24h")");
    return 0;
  }
  return hours * 3600;
}

std::string read_batch_metadata(const Field& metadata) {
  if (!metadata.exists()) { return {}; }
  const std::vector<std::string_view> keys = metadata.keys();
  if (keys.size() > kMetadataPairsMax) { metadata.complain("must have at most 16 pairs"); }
  for (const std::string_view key : keys) {
    const Field value = metadata[key];
    if (openai::count_code_points(key) > kMetadataKeyCharactersMax) {
      metadata.complain("must have keys of at most 64 characters");
    }
    if (!value.is_text() ||
        openai::count_code_points(value.text().value_or("")) > kMetadataValueCharactersMax) {
      value.complain("must be text of at most 512 characters");
    }
  }
  return metadata.json();
}

std::int64_t read_keep_seconds(const Field& expiry) {
  if (!expiry.exists()) { return jobs::kKeepSeconds; }
  if (expiry["anchor"].text() != "created_at") { expiry["anchor"].complain("must be created_at"); }
  const auto seconds =
      expiry["seconds"].whole_number(openai::kExpirySecondsMin, openai::kExpirySecondsMax);
  if (!seconds) { expiry["seconds"].complain("is required"); }
  return static_cast<std::int64_t>(seconds.value_or(0));
}

void read_batch_extras(const Field& extras, jobs::BatchRecord& batch) {
  for (const std::string_view key : extras.keys()) {
    if (key != "models" && key != "task") {
      extras[key].complain("is unknown; the options of a batch are models and task");
    }
  }
  batch.models = extras["models"].text().value_or("agreeing");
  if (batch.models != "agreeing" && batch.models != "any" && batch.models != "best") {
    extras["models"].complain("must be agreeing, any or best");
  }
  if (!extras["task"].exists()) { return; }
  batch.task = sheet::task_json(sheet::read_task(extras["task"]));
  if (openai::batch_format(batch.endpoint) != openai::ApiFormat::Chat) {
    extras["task"].complain("needs the endpoint /v1/chat/completions");
  }
}

/// Reads the body of POST /v1/batches at the Unix time `now`. Leaves the record's id, owner and
/// filename empty. Ignores unknown fields, as OpenAI does, except in `murmur`.
Result<jobs::BatchRecord, openai::ApiError> read_batch_order(std::string_view body,
                                                             std::int64_t now) {
  openai::JsonReader reader(body, kOrderLimits);
  reader.refuse_nul();
  const Field root = reader.root();
  jobs::BatchRecord batch;
  batch.input_file_id = root["input_file_id"].text().value_or("");
  if (batch.input_file_id.empty()) {
    root["input_file_id"].complain("must be the id of a file that was uploaded to /v1/files");
  }
  batch.endpoint = root["endpoint"].text().value_or("");
  if (!openai::batch_format(batch.endpoint)) {
    root["endpoint"].complain(
        "must be /v1/chat/completions, /v1/responses, /v1/completions or /v1/embeddings");
  }
  batch.created_at = now;
  batch.expires_at = now + read_window_seconds(root["completion_window"]);
  batch.metadata = read_batch_metadata(root["metadata"]);
  batch.keep_seconds = read_keep_seconds(root["output_expires_after"]);
  read_batch_extras(root["murmur"], batch);
  if (const auto& problem = reader.problem()) {
    return openai::ApiError{
        .message = problem->message, .param = problem->path, .code = "invalid_value"};
  }
  return batch;
}

constexpr std::size_t kBatchesListed = 20;
constexpr std::size_t kBatchesListedMax = 100;

/// A batch, or the reason why the client gets none.
using FoundBatch = Result<jobs::BatchRecord, Response>;

openai::BatchError error_of_problem(const jobs::Problem& problem) {
  openai::JsonReader coded(problem.message, {});
  return {
      .code = problem.code,
      .message = coded.problem() ? Sentence(problem.message) : openai::read_sentence(coded.root()),
      .param = problem.param,
      .line = static_cast<std::uint64_t>(problem.line)};
}

openai::BatchObject object_of_batch(const jobs::BatchRecord& record, JobService& service) {
  using enum jobs::BatchStatus;
  const auto time_of = [&](jobs::BatchStatus end) {
    return record.status == end ? record.ended_at : 0;
  };
  openai::BatchObject batch{
      .id = record.id,
      .endpoint = record.endpoint,
      .input_file_id = record.input_file_id,
      .completion_window = std::to_string((record.expires_at - record.created_at) / 3600) + 'h',
      .status = std::string(to_string(record.status)),
      .output_file_id = record.output_file_id,
      .error_file_id = record.error_file_id,
      .metadata = record.metadata,
      .created_at = record.created_at,
      .in_progress_at = record.in_progress_at,
      .expires_at = record.expires_at,
      .finalizing_at = record.finalizing_at,
      .completed_at = time_of(Completed),
      .failed_at = time_of(Failed),
      .expired_at = time_of(Expired),
      .cancelling_at = record.cancelling_at,
      .cancelled_at = time_of(Cancelled),
      .total = static_cast<std::uint64_t>(record.total),
      .completed = static_cast<std::uint64_t>(record.completed),
      .failed = static_cast<std::uint64_t>(record.failed),
      .input_tokens = static_cast<std::uint64_t>(record.input_tokens),
      .output_tokens = static_cast<std::uint64_t>(record.output_tokens),
      .models = record.models,
      .task = record.task,
      .filename = record.filename,
      .progress = service.progress(record)};
  for (const jobs::Problem& problem : record.problems) {
    batch.errors.push_back(error_of_problem(problem));
  }
  return batch;
}

/// Answers with the batch `id` as `work` returns it, and reports a change to the service.
asio::awaitable<Response> batch_response(JobCall& call, std::string id, jobs::Access access,
                                         std::function<FoundBatch(jobs::Database&)> work) {
  std::function<void()> on_stored;
  if (access != jobs::Access::Read) {
    on_stored = [&service = call.service, id] { service.batch_changed(id); };
  }
  const auto found = co_await ask_store<FoundBatch>(call.connection, access, std::move(work),
                                                    std::move(on_stored));
  if (!found) { co_return found.error(); }
  if (!*found) { co_return found->error(); }
  co_return Response{.body = to_json(object_of_batch(**found, call.service))};
}

FoundBatch add_ordered_batch(jobs::Database& database, jobs::BatchRecord batch) {
  const std::int64_t now = batch.created_at;
  if (auto earlier = jobs::find_batch(database, batch.owner, batch.id, now)) { return *earlier; }
  const auto file = jobs::find_file(database, batch.owner, batch.input_file_id, now);
  if (!file) { return no_such_file("input_file_id"); }
  if (batch.task.empty() && file->purpose != "batch") {
    return error_response({.message = say("batch_purpose_wrong", file->purpose),
                           .param = "input_file_id",
                           .code = "invalid_value"});
  }
  // The node's thread looks at each open batch many times a second.
  constexpr jobs::OpenBatches kOpenMax{.own = 100, .all = 200};
  const jobs::OpenBatches open = jobs::count_open_batches(database, batch.owner);
  if (open.own >= kOpenMax.own || open.all >= kOpenMax.all) {
    return error_response({.status = 429,
                           .message = "too many batches have not ended yet; wait for one or "
                                      "cancel it, and put more lines into each",
                           .type = "rate_limit_error",
                           .code = "queue_full"});
  }
  batch.filename = file->filename;
  jobs::add_batch(database, batch);
  return batch;
}

bool is_input_of_a_batch(jobs::Database& database, const jobs::FileRecord& file, std::int64_t now) {
  for (jobs::Page page{.limit = kBatchesListedMax};;) {
    const auto listed = jobs::list_batches(database, file.owner, page, now);
    const auto reads_it = [&](const auto& batch) { return batch.input_file_id == file.id; };
    if (std::ranges::any_of(listed.records, reads_it)) { return true; }
    if (!listed.has_more) { return false; }
    page.after = listed.records.back().id;
  }
}

/// Deletes a batch, and a user's own file that no other batch reads.
Response delete_with_input(jobs::Database& database, const std::string& owner,
                           const std::string& id) {
  const std::int64_t now = unix_time_s();
  const auto batch = jobs::find_batch(database, owner, id, now);
  if (!batch) { return no_such_batch(); }
  jobs::delete_batch(database, owner, id, now);
  const auto file = jobs::find_file(database, owner, batch->input_file_id, now);
  if (file && file->purpose == "user_data" && !is_input_of_a_batch(database, *file, now)) {
    jobs::delete_file(database, owner, file->id, now);
  }
  Response response = deleted_response("batch", id);
  response.erases->sources = {prompt::source_of(prompt::kOfBatches),
                              prompt::source_of(batch->input_file_id)};
  return response;
}

}  // namespace

asio::awaitable<Response> post_batch(JobCall& call) {
  if (call.service.is_stopping()) { co_return stopping_response(); }
  auto batch = read_batch_order(call.request.body, unix_time_s());
  if (!batch) { co_return error_response(batch.error()); }
  const std::string& work_id = call.request.work_id;
  batch->id = work_id.empty() ? jobs::new_id("batch_") : "batch_" + work_id;
  batch->owner = call.request.owner;
  if (!work_id.empty()) {  // a repeat finds its batch even if the store takes no new one
    call.id = batch->id;
    Response earlier = co_await get_batch(call);
    if (earlier.status == 200) { co_return earlier; }
  }
  auto add = [record = *batch](jobs::Database& database) {
    return add_ordered_batch(database, record);
  };
  co_return co_await batch_response(call, batch->id, jobs::Access::Add, std::move(add));
}

asio::awaitable<Response> post_batch_preview(JobCall& call) {
  constexpr std::size_t kStartBytesMax = 256U << 10U;
  openai::JsonReader reader(call.request.body, kOrderLimits);
  const Field root = reader.root();
  const auto bytes = from_base64(root["start"].text().value_or("?"));
  if (!bytes || bytes->size() > kStartBytesMax) {
    root["start"].complain("must be at most the first 256 kB of a file, in base64");
  }
  const std::string encoding = encoding_named(root["encoding"].text().value_or(""));
  if (!encoding.empty() && !is_known_encoding(encoding)) {
    root["encoding"].complain("must be a name such as windows-1250, gb18030 or shift_jis");
  }
  const bool is_whole = root["whole"].boolean().value_or(false);
  if (const auto& problem = reader.problem()) {
    co_return error_response(
        {.message = problem->message, .param = problem->path, .code = "invalid_value"});
  }
  const Result<sheet::Preview> preview = sheet::preview_of(*bytes, encoding, is_whole);
  if (!preview) {
    co_return error_response(
        {.message = preview.error().message, .param = "start", .code = "invalid_value"});
  }
  openai::JsonWriter out;
  out.begin_object().member("guess", preview->guess).member("text", preview->text);
  out.key("table").begin_array();
  for (const std::vector<std::string>& row : preview->table) {
    out.begin_array();
    for (const std::string& cell : row) { out.value(cell); }
    out.end_array();
  }
  co_return Response{.body = out.end_array().end_object().take()};
}

asio::awaitable<Response> get_batches(JobCall& call) {
  using Batches = std::optional<jobs::Listed<jobs::BatchRecord>>;
  const auto page = page_in_query(call.request, kBatchesListed, kBatchesListedMax);
  if (!page) { co_return page.error(); }
  auto list = [owner = call.request.owner, page = *page](jobs::Database& database) -> Batches {
    const std::int64_t now = unix_time_s();
    if (!page.after.empty() && jobs::place_of(database, "batches", owner, page.after) == 0) {
      return {};
    }
    return jobs::list_batches(database, owner, page, now);
  };
  const auto found =
      co_await ask_store<Batches>(call.connection, jobs::Access::Read, std::move(list));
  if (!found) { co_return found.error(); }
  const Batches& listed = *found;
  if (!listed) { co_return no_such_cursor(); }
  std::vector<openai::BatchObject> batches;
  batches.reserve(listed->records.size());
  for (const jobs::BatchRecord& record : listed->records) {
    batches.push_back(object_of_batch(record, call.service));
  }
  co_return Response{.body = openai::to_json(batches, listed->has_more)};
}

asio::awaitable<Response> get_batch(JobCall& call) {
  auto find = [owner = call.request.owner, id = call.id](jobs::Database& database) -> FoundBatch {
    auto batch = jobs::find_batch(database, owner, id, unix_time_s());
    if (!batch) { return no_such_batch(); }
    return *std::move(batch);
  };
  co_return co_await batch_response(call, call.id, jobs::Access::Read, std::move(find));
}

asio::awaitable<Response> post_batch_cancel(JobCall& call) {
  auto cancel = [owner = call.request.owner, id = call.id](jobs::Database& database) -> FoundBatch {
    auto batch = jobs::cancel_batch(database, owner, id, unix_time_s());
    if (!batch) { return no_such_batch(); }
    return *std::move(batch);
  };
  co_return co_await batch_response(call, call.id, jobs::Access::Change, std::move(cancel));
}

asio::awaitable<Response> remove_batch(JobCall& call) {
  auto remove = [owner = call.request.owner, id = call.id](jobs::Database& database) {
    return delete_with_input(database, owner, id);
  };
  auto tell = [&service = call.service, id = call.id] { service.batch_changed(id); };
  co_return co_await response_of_store(call.connection, jobs::Access::Change, std::move(remove),
                                       std::move(tell));
}

namespace {

/// Makes the results of one batch piece by piece, on the store's thread.
class ResultPieces {
 public:
  ResultPieces(std::string owner, std::string id) : owner_(std::move(owner)), id_(std::move(id)) {}

  BodyPiece next(jobs::Database& database) {
    const auto batch = jobs::find_batch(database, owner_, id_, unix_time_s());
    if (!batch) { return {.refusal = no_such_batch()}; }
    if (batch->status == jobs::BatchStatus::Failed && batch->total == 0) {
      return {.refusal =
                  error_response({.message = say("batch_no_results"), .code = "batch_failed"})};
    }
    if (jobs::is_emptied(database, *batch)) {
      return {.refusal = error_response(
                  {.status = 404, .message = say("batch_erased"), .code = "batch_erased"})};
    }
    if (batch->task.empty()) { return next_lines(database); }
    if (!reader_) {
      const Result<sheet::Task> task = sheet::parse_task(batch->task);
      if (!task) {
        return {.refusal = error_response({.status = 500, .message = task.error().message})};
      }
      reader_.emplace(*task, false);
    }
    return next_records(database, *reader_, batch->input_file_id);
  }

 private:
  void read_lines(jobs::Database& database) {
    lines_ = jobs::read_lines(database, id_, position_, kBodyPieceBytes);
    position_ += static_cast<std::int64_t>(lines_.size());
    at_ = 0;
    has_more_lines_ = !lines_.empty();
  }

  BodyPiece next_lines(jobs::Database& database) {
    read_lines(database);
    BodyPiece piece{.content_type = "application/x-ndjson", .is_last = !has_more_lines_};
    for (const jobs::LineRecord& line : lines_) {
      if (line.result) { piece.bytes.append(line.result->text).append("\n"); }
    }
    return piece;
  }

  BodyPiece next_records(jobs::Database& database, sheet::Reader& reader, const std::string& file) {
    BodyPiece piece{.content_type = sheet::media_type(reader.task().format)};
    const std::int64_t read_until = offset_ + std::int64_t{kBodyPieceBytes};
    while (piece.bytes.size() < kBodyPieceBytes && offset_ < read_until && !piece.is_last) {
      if (const std::optional<sheet::Record> record = reader.next()) {
        piece.bytes += sheet::result_text(reader, *record, answer_to(database, *record));
      } else if (has_more_input_) {
        read_input(database, reader, file);
      } else {
        piece.is_last = true;
      }
    }
    return piece;
  }

  void read_input(jobs::Database& database, sheet::Reader& reader, const std::string& file) {
    constexpr std::size_t kInputPieceBytes = 64U << 10U;
    const std::string bytes = jobs::read_content(database, file, offset_, kInputPieceBytes);
    offset_ += static_cast<std::int64_t>(bytes.size());
    has_more_input_ = !bytes.empty();
    has_more_input_ ? reader.add(bytes) : reader.finish();
  }

  /// Requires that records come in the file's order.
  sheet::Answer answer_to(jobs::Database& database, const sheet::Record& record) {
    if (record.kind != sheet::Record::Kind::Request) { return {}; }
    const auto number = static_cast<std::int64_t>(record.line);
    for (; has_more_lines_; ++at_) {
      if (at_ == lines_.size()) { read_lines(database); }
      if (!has_more_lines_ || lines_[at_].number > number) { break; }
      const jobs::LineRecord& line = lines_[at_];
      if (line.number < number) { continue; }
      return line.result ? sheet::answer_of_result_line(line.result->text) : sheet::Answer{};
    }
    return {};
  }

  std::string owner_;
  std::string id_;

  std::vector<jobs::LineRecord> lines_;
  std::size_t at_ = 0;         // in lines_
  std::int64_t position_ = 0;  // of the line after lines_
  bool has_more_lines_ = true;

  std::optional<sheet::Reader> reader_;
  std::int64_t offset_ = 0;  // in the input file
  bool has_more_input_ = true;
};

}  // namespace

asio::awaitable<bool> get_batch_results(JobCall& call) {
  auto next = [pieces = std::make_shared<ResultPieces>(call.request.owner, call.id)](
                  jobs::Database& database) { return pieces->next(database); };
  const bool head_only = call.request.method == "HEAD";
  co_return co_await send_download(call.connection, head_only, std::move(next));
}

}  // namespace murmur::http
