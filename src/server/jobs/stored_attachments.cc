#include "server/jobs/stored_attachments.h"

#include <string>
#include <utility>

#include "base/say.h"
#include "batches/jobs/stored_files.h"
#include "server/chat/engine_routes.h"
#include "server/jobs/store_call.h"

namespace murmur::http {

asio::awaitable<std::optional<Response>> load_stored_files(std::vector<openai::AttachedFile>& files,
                                                           const Request& request,
                                                           Connection& connection,
                                                           FileMemory& memory) {
  using Found = std::optional<jobs::FileRecord>;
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
    file.id.clear();
  }
  co_return std::nullopt;
}

}  // namespace murmur::http
