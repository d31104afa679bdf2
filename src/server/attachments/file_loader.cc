#include "server/attachments/file_loader.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "api/attachments/file_parts.h"
#include "api/batches/objects.h"
#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/say.h"
#include "base/text.h"
#include "batches/jobs/store.h"
#include "server/chat/chat.h"
#include "server/chat/engine_routes.h"
#include "server/chat/member_routes.h"

namespace murmur::http {

openai::ApiError to_api_error(const Error& refusal, std::string param) {
  using Kind = Error::Kind;
  if (refusal.kind == Kind::Busy) {
    return openai::to_api_error({.kind = FailureKind::QueueFull, .message = refusal.message});
  }
  const bool is_too_large = refusal.kind == Kind::TooLarge;
  return {.status = is_too_large ? 413U : 400U,
          .message = refusal.message,
          .param = std::move(param),
          .code = is_too_large ? "document_too_large" : "document_unreadable"};
}

std::string shown_name(std::string_view name) {
  constexpr std::size_t kNameBytesMax = 512;
  const std::string line = printable(trimmed(name));
  return line.empty() ? "document" : std::string(utf8_prefix(line, kNameBytesMax));
}

void FileLoader::load(std::vector<openai::AttachedFile> files, Done done) {
  files_ = std::move(files);
  done_ = std::move(done);
  next_ = 0;
  // All ids first: a missing one is reported at once, and new files cannot push the others out.
  found_.clear();
  for (const openai::AttachedFile& file : files_) {
    const bool is_named = !file.id.empty() && file.bytes.empty() && !file.library;
    found_.push_back(is_named ? service_.find(owner_, file.id) : nullptr);
    if (is_named && !found_.back()) { return end(openai::document_not_found(file)); }
  }
  go_on();
}

void FileLoader::go_on() {
  while (next_ < files_.size() && (found_[next_] || files_[next_].library)) {
    if (const auto& library = files_[next_].library) {
      if (std::ranges::count(notes_, files_[next_].note) == 0) {  // each turn may name it
        documents_.insert(documents_.end(), library->begin(), library->end());
        notes_.push_back(files_[next_].note);
      }
      ++next_;
      continue;
    }
    if (found_[next_]->scanned) { return recognise({files_[next_].id, found_[next_]}); }
    if (!keep({files_[next_].id, found_[next_]})) { return; }
  }
  if (next_ == files_.size()) { return end(std::nullopt); }
  openai::AttachedFile& file = files_[next_];
  // Citations count the characters of a text as it was sent.
  const bool is_sent_text =
      file.media_type == openai::kPlainTextType && !file.param.empty() && is_valid_utf8(file.bytes);
  pending_ = service_.add(
      {owner_, shown_name(file.name), file.media_type,
       is_sent_text ? file.bytes : std::exchange(file.bytes, {}), file.id, file.is_old},
      [this](const auto& read) { on_read(read); });
}

void FileLoader::recognise(const DocumentService::Stored& stored) {
  const auto done = [this, id = stored.id](const Result<document::DocumentPtr>& read) {
    if (read) {
      if (keep({id, *read})) { go_on(); }
      return;
    }
    const openai::AttachedFile& file = files_[next_++];
    const Error refusal{say("file_refused", shown_name(file.name), read.error().message),
                        read.error().kind};
    // A folder may have photos among its documents.
    const bool is_alone =
        !file.is_old && std::ranges::count(files_, false, &openai::AttachedFile::is_old) == 1;
    if (is_alone || (!file.is_old && next_ == files_.size() && documents_.empty())) {
      return end(to_api_error(refusal, file.param));
    }
    notes_.push_back(say("file_left_out", refusal.message));
    ++left_out_;
    go_on();
  };
  pending_ = service_.recognise(stored.document, may_share_, on_page_, done);
}

void FileLoader::on_read(const Result<DocumentService::Stored>& read) {
  if (read && read->document->scanned) { return recognise(*read); }
  if (read) {
    if (keep(*read)) { go_on(); }
    return;
  }
  const openai::AttachedFile& file = files_[next_];
  if (!file.is_old || !file.id.empty() || read.error().kind == Error::Kind::Busy) {
    return end(to_api_error(read.error(), file.param));
  }
  notes_.push_back(say("file_left_out", read.error().message));
  ++left_out_;
  ++next_;
  go_on();
}

bool FileLoader::keep(const DocumentService::Stored& stored) {
  const document::DocumentPtr& document = stored.document;
  openai::AttachedFile& file = files_[next_++];
  sources_.add(prompt::source_of(stored.id));
  const auto is_equal = [&](const document::Named& known) {
    return known.document == document || (known.document->hash == document->hash &&
                                          known.document->source.text == document->source.text);
  };
  if (std::ranges::any_of(documents_, is_equal)) { return true; }
  const std::string given = shown_name(file.name);
  constexpr std::uint64_t kFewTokens = 1000;  // they are not worth a second count
  const bool has_tables = !document->source.tables.empty() && document->tokens > kFewTokens;
  tokens_ += has_tables ? counted_tokens(document->source) : document->tokens;
  if (tokens_ > document::kTokensMax) {
    end(to_api_error(
        {say("files_too_long", given, tokens_, document::kTokensMax), Error::Kind::TooLarge},
        file.param));
    return false;
  }
  std::string name = given;
  while (origins_.contains(name)) { name += " (" + std::to_string(documents_.size() + 1) + ")"; }
  const bool is_cited = !file.param.empty() && file.may_be_cited;
  origins_[name] = {is_cited ? stored.id : "", next_ - 1, document, std::move(file.bytes),
                    file.blocks};
  const bool is_new = !file.is_old && !file.param.empty() &&
                      std::ranges::any_of(files_, &openai::AttachedFile::is_old);
  documents_.push_back({std::move(name), document, is_new});
  if (!file.opening.empty()) { opening_ += (opening_.empty() ? "" : "\n") + file.opening; }
  if (!file.note.empty()) { notes_.push_back(file.note); }
  return true;
}

std::vector<openai::NativeCitation> FileLoader::locate(
    const std::vector<moa::Citation>& citations) const {
  std::vector<openai::NativeCitation> located;
  for (const moa::Citation& citation : citations) {
    const auto found = origins_.find(citation.file);
    if (found == origins_.end() || found->second.id.empty()) { continue; }
    const Origin& origin = found->second;
    located.push_back({citation, origin.id, origin.index});
    openai::place_quotation(located.back(), origin.document->source.text, origin.sent,
                            origin.blocks);
  }
  return located;
}

void FileLoader::end(std::optional<openai::ApiError> error) {
  files_.clear();
  std::exchange(done_, nullptr)(std::move(error));
}

namespace {

/// A body of this size takes the node's thread a few milliseconds.
constexpr std::size_t kDetachHereBytes = 64U << 10U;

bool counts_tokens(const Request& request) {
  return request.path.ends_with("_tokens") && query_route(request.path) != nullptr;
}

/// Returns the API of a request that may bring files in its JSON.
std::optional<openai::ApiFormat> api_with_files(const Request& request,
                                                const ServerContext& context) {
  if (context.documents == nullptr || request.is_proposal) { return std::nullopt; }
  if (counts_tokens(request)) { return error_format(request.path); }
  if (request.path.ends_with("/chat/completions")) { return openai::ApiFormat::Chat; }
  const std::optional<openai::ApiFormat> api_format = relay_format(request.path);
  return api_format && has_chat(*api_format) ? api_format : std::nullopt;
}

using DetachedOrError = Result<openai::Detached, openai::ApiError>;

asio::awaitable<DetachedOrError> detach_large(std::string body, openai::DetachOptions options) {
  co_return openai::detach_files(openai::repair_text(std::move(body)), options);
}

}  // namespace

std::size_t body_bytes_max(const Request& request, const ServerContext& context) {
  const Limits& limits = context.limits;
  const std::size_t with_files = std::max(limits.body_bytes, limits.file_body_bytes);
  if (context.documents != nullptr && takes_a_file(request.path)) {
    return std::min(with_files, DocumentService::kFileBytesMax);
  }
  if (context.proposals_only && asks_for_job(request)) { return with_files; }
  const std::size_t with_pictures = limits.body_bytes + (prompt::kPictureBytesMax / 3 * 4);
  if (request.is_proposal && context.service.status().sees) { return with_pictures; }
  if (!api_with_files(request, context)) { return limits.body_bytes; }
  return counts_tokens(request) ? std::min(with_files, with_pictures) : with_files;
}

std::optional<Response> FileMemory::take(const Request& request) {
  release();
  return add(request.body.size(), request.path);
}

std::optional<Response> FileMemory::add(std::size_t bytes, std::string_view path) {
  if (context_.file_bytes > bytes_ &&
      context_.file_bytes + bytes > context_.limits.file_bytes_in_all) {
    return retry_if_busy(error_response(
        {.status = 503, .message = say("too_many_files"), .type = "server_error", .code = "busy"},
        error_format(path)));
  }
  bytes_ += bytes;
  context_.file_bytes += bytes;
  return std::nullopt;
}

void FileMemory::release() { context_.file_bytes -= std::exchange(bytes_, 0); }

asio::awaitable<Result<std::vector<openai::AttachedFile>, Response>> take_files(
    Request& request, ServerContext& context, FileMemory& memory) {
  const std::optional<openai::ApiFormat> api_format = api_with_files(request, context);
  if (!api_format) { co_return std::vector<openai::AttachedFile>(); }
  openai::DetachOptions options{.api_format = *api_format,
                                .body_bytes_max = context.limits.body_bytes,
                                .takes_pictures = context.service.status().any_member_sees(),
                                .only_counts = counts_tokens(request)};
  if (!openai::may_have_files(request.body, options)) {
    co_return std::vector<openai::AttachedFile>();
  }
  if (auto busy = memory.take(request)) { co_return std::move(*busy); }
  options.names_plan = plan_test(*api_format, context.service.status(), context.unknown_model);
  DetachedOrError detached;
  if (request.body.size() <= std::min(kDetachHereBytes, options.body_bytes_max)) {
    detached = openai::detach_files(std::move(request.body), options);
  } else {
    auto work = detach_large(std::move(request.body), std::move(options));
    detached = co_await asio::co_spawn(context.worker, std::move(work), asio::use_awaitable);
  }
  if (!detached) { co_return error_response(detached.error(), *api_format); }
  request.body = std::move(detached->body);
  request.pictures_replaced = detached->pictures_replaced;
  co_return std::move(detached->files);
}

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
  // The answer has the notes of a scan.
  member("notes", document.scanned && !document.scanned->was_tried
                      ? std::vector{say("scans_wait", document.scanned->pages.size())}
                      : document.source.gaps);
  return {.body = out.end_object().take()};
}

}  // namespace

Response deleted_response(std::string_view object, const std::string& id,
                          std::vector<Sentence> remain) {
  return {.body = openai::deleted_json(object, id),
          .erases = EraseOrder{{prompt::source_of(id)}},
          .remains = std::move(remain)};
}

std::unique_ptr<DocumentService::Pending> start_upload(Request request, DocumentService* documents,
                                                       Outbox& out) {
  const std::string_view content_type = request.content_type;
  const std::string media_type(trimmed(content_type.substr(0, content_type.find(';'))));
  if (documents == nullptr) {
    out.end(error_response(
        {.status = 404, .message = "this server accepts no files", .code = "not_found"}));
    return nullptr;
  }
  if (request.method == "DELETE") {
    const std::string id(utf8_prefix(printable(query_value(request.query, "id")), 100));
    out.end(documents->forget(request.owner, id)
                ? deleted_response("document", id)
                : error_response(openai::document_not_found({.id = id, .param = "id"})));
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
  std::string salt = query_value(request.query, "salt");
  if (salt.size() < kApiKeyBytesMin) { salt = jobs::new_id(""); }
  return documents->add(
      {request.owner, name, media_type, std::move(request.body), "", false, std::move(salt)},
      std::move(done));
}

}  // namespace murmur::http
