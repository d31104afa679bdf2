#include "server/jobs/job_call.h"

#include <charconv>

#include "base/say.h"

namespace murmur::http {
namespace {

Response bad_query(const std::string& name, const std::string& rule) {
  return error_response({.message = name + ": " + rule, .param = name, .code = "invalid_value"});
}

}  // namespace

Result<jobs::Page, Response> page_in_query(const Request& request, std::size_t limit_default,
                                           std::size_t limit_max) {
  jobs::Page page{.after = query_value(request.query, "after"), .limit = limit_default};
  if (const std::string digits = query_value(request.query, "limit"); !digits.empty()) {
    const char* const end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, page.limit);
    if (read.ptr != end || read.ec != std::errc() || page.limit < 1 || page.limit > limit_max) {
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

}  // namespace murmur::http
