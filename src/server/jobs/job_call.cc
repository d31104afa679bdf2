#include "server/jobs/job_call.h"

#include "base/numbers.h"
#include "base/say.h"
#include "server/admin/operation.h"

namespace murmur::http {
namespace {

Response bad_query(const std::string& name, const std::string& rule) {
  return error_response({.message = name + ": " + rule, .param = name, .code = "invalid_value"});
}

}  // namespace

Result<jobs::Page, Response> page_in_query(const Request& request, std::size_t limit_default,
                                           std::size_t limit_max) {
  jobs::Page page{.after = query_value(request.query, "after"), .limit = limit_default};
  for (const char* anthropics : {"page", "after_id"}) {
    if (page.after.empty() && request.is_anthropic) {
      page.after = query_value(request.query, anthropics);
    }
  }
  if (const std::string digits = query_value(request.query, "limit"); !digits.empty()) {
    page.limit = as_number<decltype(page.limit)>(digits).value_or(0);
    if (page.limit < 1 || page.limit > limit_max) {
      return bad_query("limit", "must be a whole number from 1 to " + std::to_string(limit_max));
    }
  }
  const std::string order = query_value(request.query, "order");
  if (!order.empty() && order != "asc" && order != "desc") {
    return bad_query("order", "must be asc or desc");
  }
  page.is_oldest_first = order == "asc";
  return page;
}

Response no_such_cursor() {
  return bad_query("after", "names no entry of this list; if it was deleted, list from the start");
}

Response stopping_response() {
  return retry_if_busy(
      failure_response({.kind = FailureKind::Draining, .message = say("node_stopping")}));
}

Response no_such_file(const std::string& param) {
  return error_response({.status = 404,
                         .message = say("stored_file_unknown"),
                         .param = param,
                         .code = "file_not_found"});
}

Response no_such_batch() {
  return error_response(
      {.status = 404, .message = say("batch_unknown"), .param = "id", .code = "batch_not_found"});
}

namespace {

/// A user's text must never run as a page or a script, nor be embedded by another site.
constexpr std::string_view kDownloadHeaders =
    "Content-Disposition: attachment\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n";

}  // namespace

Response store_fault_response(const jobs::Fault& fault) {
  using enum jobs::Fault::Kind;
  const bool lacks_room = fault.kind == Full || fault.kind == OverLimit;
  Response response = error_response({.status = lacks_room ? 507U : 503U,
                                      .message = fault.message,
                                      .type = "server_error",
                                      .code = std::string(to_string(fault.kind))});
  response.more_headers = "X-Should-Retry: false\r\n";  // OpenAI's SDKs would upload it all again
  return response;
}

asio::awaitable<std::optional<Response>> wait_for_store(Connection& connection,
                                                        std::function<bool()> has_ended) {
  const auto give_up_at = Clock::now() + connection.context().limits.operation;
  while (!has_ended()) {
    const bool is_open = co_await connection.wait(give_up_at);
    if (!is_open || Clock::now() >= give_up_at) { co_return operation_timeout(); }
  }
  co_return std::nullopt;
}

asio::awaitable<Response> response_of_store(Connection& connection, jobs::Access access,
                                            std::function<Response(jobs::Database&)> work,
                                            std::function<void()> on_stored) {
  auto made =
      co_await ask_store<Response>(connection, access, std::move(work), std::move(on_stored));
  co_return made ? std::move(*made) : made.error();
}

asio::awaitable<bool> send_download(Connection& connection, bool head_only,
                                    std::function<BodyPiece(jobs::Database&)> next) {
  for (bool is_first = true;; is_first = false) {
    auto piece = co_await ask_store<BodyPiece>(connection, jobs::Access::Read, next);
    std::optional<Response> refusal = piece ? piece->refusal : piece.error();
    if (const auto& failure = connection.context().given_up) {
      refusal = failure_response(*failure);
    }
    if (refusal && !is_first) { co_return false; }
    if (refusal) { co_return co_await connection.respond(*std::move(refusal)); }
    if (const auto bytes = piece->body_bytes; bytes && is_first) { connection.announce(*bytes); }
    bool is_open = true;
    if (is_first) { is_open = co_await connection.begin(piece->content_type, kDownloadHeaders); }
    if (is_open) { is_open = co_await connection.send(piece->bytes); }
    if (!is_open) { co_return false; }
    if (piece->is_last || head_only) { co_return co_await connection.end(); }
  }
}

}  // namespace murmur::http
