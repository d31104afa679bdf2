#include "server/documents/intake.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "api/documents/detach.h"
#include "api/json/text_repair.h"
#include "base/say.h"
#include "server/chat/chat.h"
#include "server/chat/engine_routes.h"
#include "server/documents/upload.h"

namespace murmur::http {
namespace {

/// A body of this size takes the node's thread a few milliseconds.
constexpr std::size_t kDetachHereBytes = 64U << 10U;

/// Returns the API of a request that may bring files in its JSON.
std::optional<openai::ApiFormat> api_with_files(const Request& request,
                                                const ServerContext& context) {
  if (context.documents == nullptr || request.is_proposal) { return std::nullopt; }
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
  if (context.documents != nullptr && request.path == kUploadPath) {
    return std::min(with_files, DocumentService::kFileBytesMax);
  }
  return api_with_files(request, context) ? with_files : limits.body_bytes;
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
                                .body_bytes_max = context.limits.body_bytes};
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
  co_return std::move(detached->files);
}

}  // namespace murmur::http
