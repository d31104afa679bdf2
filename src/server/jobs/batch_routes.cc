#include "server/jobs/batch_routes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "api/batches/objects.h"
#include "api/json/sentence_json.h"
#include "base/say.h"
#include "batches/jobs/paging.h"
#include "server/jobs/batch_order.h"
#include "server/jobs/store_call.h"

namespace murmur::http {
namespace {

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
  return {.body = openai::deleted_json("batch", id)};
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

}  // namespace murmur::http
