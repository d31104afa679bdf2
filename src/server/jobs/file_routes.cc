#include "server/jobs/file_routes.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "api/batches/objects.h"
#include "api/batches/upload_form.h"
#include "base/say.h"
#include "batches/jobs/owners.h"
#include "batches/jobs/paging.h"
#include "batches/jobs/stored_batches.h"
#include "batches/jobs/stored_files.h"
#include "batches/jobs/stored_responses.h"
#include "server/attachments/library.h"
#include "server/chat/engine_routes.h"
#include "server/http/route_family.h"
#include "server/jobs/job_call.h"

namespace murmur::http {
namespace {

constexpr std::size_t kFilesListedMax = 10'000;  // as at OpenAI
static_assert(openai::kBatchFileBytesMax == jobs::kFileBytesMax);

openai::FileObject object_of_file(const jobs::FileRecord& file) {
  return {.id = file.id,
          .bytes = static_cast<std::uint64_t>(file.bytes),
          .created_at = file.created_at,
          .expires_at = file.expires_at,
          .filename = file.filename,
          .purpose = file.purpose};
}

Response file_response(const jobs::FileRecord& file, bool is_anthropic) {
  const openai::FileObject object = object_of_file(file);
  return {.body = is_anthropic ? to_anthropic_json(object) : to_json(object)};
}

/// Deletes a file, and says where its text may remain.
Response delete_and_tell(jobs::Database& database, const std::string& owner,
                         const std::string& id) {
  const std::int64_t now = unix_time_s();
  const auto file = jobs::find_file(database, owner, id, now);
  if (!file) { return no_such_file(); }
  jobs::delete_file(database, owner, id, now);
  std::vector<Sentence> remain;
  for (const std::string& batch : jobs::batches_with_copy(database, id)) {
    remain.push_back(say("remains_in_batch", batch));
  }
  const jobs::KeptAnswers kept = jobs::kept_answers(database, owner, now);
  if (kept.count > 0 && !file->purpose.starts_with("batch")) {
    remain.push_back(say("remains_in_answers", (kept.seconds + 3599) / 3600, kept.count));
  }
  Response response = deleted_response("file", id, std::move(remain));
  // Any file may have been a batch's input, and the states of batches are worth little.
  response.erases->sources.push_back(prompt::source_of(prompt::kOfBatches));
  return response;
}

/// Appends the form's file to the content of `id`. The next piece is read only when the last one is
/// written, so a slow disk slows the client down.
asio::awaitable<std::optional<Response>> store_content(JobCall& call, openai::UploadForm& form,
                                                       std::string id) {
  BodyStream& body = *call.request.stream;
  while (!body.ended()) {
    const auto piece = co_await body.read();
    if (!piece) { co_return piece.error(); }
    if (call.connection.context().given_up) { co_return stopping_response(); }
    std::string content = form.add(*piece);
    if (form.error()) { break; }
    if (content.empty()) { continue; }
    auto append = [id, content = std::move(content)](jobs::Database& database) {
      jobs::append_content(database, id, content);
      return true;
    };
    const auto written =
        co_await ask_store<bool>(call.connection, jobs::Access::Add, std::move(append));
    if (!written) { co_return written.error(); }
  }
  form.finish();
  if (const auto& error = form.error()) { co_return error_response(*error); }
  co_return std::nullopt;
}

asio::awaitable<Response> store_upload(JobCall& call, std::string boundary, std::string id) {
  openai::UploadForm form(boundary, openai::kBatchFileBytesMax,
                          call.request.is_anthropic ? "user_data" : "");
  std::optional<Response> refusal = co_await store_content(call, form, id);
  if (refusal) { co_return *std::move(refusal); }
  const openai::UploadFields& fields = form.fields();
  const std::int64_t now = unix_time_s();
  const jobs::FileRecord file{.id = id,
                              .owner = call.request.owner,
                              .filename = fields.filename,
                              .purpose = fields.purpose,
                              .bytes = static_cast<std::int64_t>(fields.bytes),
                              .created_at = now,
                              .expires_at = now + fields.keep_seconds};
  auto add = [file, is_anthropic = call.request.is_anthropic](jobs::Database& database) {
    jobs::add_file(database, file);
    return file_response(file, is_anthropic);
  };
  co_return co_await response_of_store(call.connection, jobs::Access::Add, std::move(add));
}

}  // namespace

asio::awaitable<Response> post_file(JobCall& call) {
  if (call.service.is_stopping()) { co_return stopping_response(); }
  const std::optional<std::string> boundary = openai::form_boundary(call.request.content_type);
  if (!boundary) {
    co_return error_response(
        {.status = 415, .message = say("upload_needs_form"), .code = "unsupported_media_type"});
  }
  const std::string id = jobs::new_id("file-");
  Response response = co_await store_upload(call, *boundary, id);
  if (response.status != 200) {
    // If the client hung up at the last moment, the file is complete, but nobody knows its id.
    const auto discard = [id, owner = call.request.owner](jobs::Database& database) {
      if (!jobs::delete_file(database, owner, id, unix_time_s())) {
        jobs::discard_content(database, id);
      }
    };
    call.service.store().run(jobs::Access::Change, discard, [](const auto&) {});
  }
  co_return response;
}

asio::awaitable<Response> get_files(JobCall& call) {
  const auto page = page_in_query(call.request, kFilesListedMax, kFilesListedMax);
  if (!page) { co_return page.error(); }
  auto list = [owner = call.request.owner, purpose = query_value(call.request.query, "purpose"),
               page = *page, is_anthropic = call.request.is_anthropic](jobs::Database& database) {
    const std::int64_t now = unix_time_s();
    if (!page.after.empty() && jobs::place_of(database, "files", owner, page.after) == 0) {
      return no_such_cursor();
    }
    const auto listed = jobs::list_files(database, owner, purpose, page, now);
    std::vector<openai::FileObject> files;
    files.reserve(listed.records.size());
    for (const jobs::FileRecord& file : listed.records) { files.push_back(object_of_file(file)); }
    return Response{.body = is_anthropic ? openai::to_anthropic_json(files, listed.has_more)
                                         : openai::to_json(files, listed.has_more)};
  };
  co_return co_await response_of_store(call.connection, jobs::Access::Read, std::move(list));
}

asio::awaitable<Response> get_file(JobCall& call) {
  auto find = [owner = call.request.owner, id = call.id,
               is_anthropic = call.request.is_anthropic](jobs::Database& database) {
    const auto file = jobs::find_file(database, owner, id, unix_time_s());
    return file ? file_response(*file, is_anthropic) : no_such_file();
  };
  co_return co_await response_of_store(call.connection, jobs::Access::Read, std::move(find));
}

asio::awaitable<Response> remove_file(JobCall& call) {
  auto remove = [owner = call.request.owner, id = call.id](jobs::Database& database) {
    return delete_and_tell(database, owner, id);
  };
  auto tell = [&service = call.service, documents = call.connection.context().documents,
               owner = call.request.owner, id = call.id] {
    if (documents != nullptr && id.starts_with("file-")) {
      // Both a guest and the node's owner may have asked about a guest's file.
      for (const char* reader : {owner.c_str(), jobs::kGuests, ""}) {
        documents->forget(reader, id);
      }
    }
    service.batch_changed(id);  // the lines of a batch may be left to erase
  };
  co_return co_await response_of_store(call.connection, jobs::Access::Change, std::move(remove),
                                       std::move(tell));
}

asio::awaitable<bool> get_file_content(JobCall& call) {
  auto next = [owner = call.request.owner, id = call.id,
               offset = std::make_shared<std::int64_t>(0)](jobs::Database& database) {
    const auto file = jobs::find_file(database, owner, id, unix_time_s());
    if (!file) { return BodyPiece{.refusal = no_such_file()}; }
    BodyPiece piece{.bytes = jobs::read_content(database, id, *offset, kBodyPieceBytes),
                    .content_type = "application/octet-stream",
                    .body_bytes = static_cast<std::uint64_t>(file->bytes)};
    *offset += static_cast<std::int64_t>(piece.bytes.size());
    piece.is_last = *offset >= file->bytes;
    if (piece.bytes.empty() && !piece.is_last) { piece.refusal = no_such_file(); }
    return piece;
  };
  const bool head_only = call.request.method == "HEAD";
  co_return co_await send_download(call.connection, head_only, std::move(next));
}

asio::awaitable<std::optional<Response>> load_stored_files(std::vector<openai::AttachedFile>& files,
                                                           const Request& request,
                                                           Connection& connection,
                                                           FileMemory& memory) {
  using Found = std::optional<jobs::FileRecord>;
  for (RouteFamily* family : connection.context().families) {
    auto* const libraries = dynamic_cast<Libraries*>(family);
    if (libraries == nullptr) { continue; }
    auto refused = co_await libraries->open_named(files, request, connection);
    if (refused) { co_return refused; }
  }
  std::size_t bytes_in_all = 0;
  for (openai::AttachedFile& file : files) {
    if (connection.context().jobs == nullptr || !file.id.starts_with("file-")) { continue; }
    auto find = [owner = request.owner, id = file.id](jobs::Database& database) {
      return jobs::find_file(database, owner, id, unix_time_s());
    };
    const auto found = co_await ask_store<Found>(connection, jobs::Access::Read, std::move(find));
    if (!found) { co_return found.error(); }
    const Found& record = *found;
    if (!record) {
      co_return error_response({.status = 404,
                                .message = say("stored_file_unknown"),
                                .param = file.param,
                                .code = "document_not_found"},
                               error_format(request.path));
    }
    const auto bytes = static_cast<std::size_t>(record->bytes);
    bytes_in_all += bytes;
    if (bytes_in_all > DocumentService::kFileBytesMax) {
      co_return error_response(
          {.status = 413,
           .message = say("upload_too_large", DocumentService::kFileBytesMax >> 20U),
           .param = file.param,
           .code = "document_too_large"},
          error_format(request.path));
    }
    if (auto busy = memory.add(bytes, request.path)) { co_return busy; }
    if (file.name.empty()) { file.name = record->filename; }
    auto read = [id = file.id, bytes](jobs::Database& database) {
      return jobs::read_content(database, id, 0, bytes);
    };
    auto content = co_await ask_store<std::string>(connection, jobs::Access::Read, std::move(read));
    if (!content) { co_return content.error(); }
    if (content->size() != bytes) { continue; }  // it was deleted meanwhile
    file.bytes = *std::move(content);
  }
  co_return std::nullopt;
}

}  // namespace murmur::http
