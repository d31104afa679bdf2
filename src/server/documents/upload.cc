#include "server/documents/upload.h"

#include <utility>

#include "api/json/json_members.h"
#include "base/trim.h"
#include "server/documents/file_loader.h"

namespace murmur::http {
namespace {

Response upload_response(const DocumentService::Stored& stored, const std::string& name,
                         std::size_t bytes) {
  const document::Document& document = *stored.document;
  openai::JsonWriter out;
  const openai::MemberWriter member{out.begin_object()};
  member("id", stored.id);
  member("name", name);
  member("bytes", bytes);
  if (document.source.pages.empty()) {
    out.key("pages").null();
  } else {
    member("pages", document.source.pages.size());
  }
  member("parts", document.parts.size());
  member("tokens", document.tokens);
  member("notes", document.source.gaps);
  return {.body = out.end_object().take()};
}

}  // namespace

std::unique_ptr<DocumentService::Pending> start_upload(Request request, DocumentService* documents,
                                                       Outbox& out) {
  const std::string_view content_type = request.content_type;
  const std::string media_type(trimmed(content_type.substr(0, content_type.find(';'))));
  if (documents == nullptr) {
    out.end(error_response(
        {.status = 404, .message = "this server accepts no files", .code = "not_found"}));
    return nullptr;
  }
  if (media_type.starts_with("multipart/")) {
    out.end(error_response(
        {.status = 415,
         .message = "the body must be the file itself, not a form: curl --data-binary @FILE",
         .code = "unsupported_media_type"}));
    return nullptr;
  }
  const std::string name = shown_name(query_value(request.query, "name"));
  auto done = [&out, name, bytes = request.body.size()](const auto& read) {
    out.end(read ? upload_response(*read, name, bytes)
                 : retry_if_busy(error_response(to_api_error(read.error()))));
  };
  return documents->add(name, media_type, std::move(request.body), std::move(done));
}

}  // namespace murmur::http
