#include "server/chat/verdict.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/numbers.h"
#include "base/say.h"
#include "node/wire/headers.h"
#include "server/http/response.h"

namespace murmur::http {
namespace {

struct UsersVerdict {
  RunId run;
  std::optional<bool> is_right;
};

std::optional<RunId> run_named(std::string_view digits) {
  constexpr std::size_t kRunDigits = 16;
  const auto number = as_number<std::uint64_t>(digits, 16);
  if (digits.size() != kRunDigits || !number) { return {}; }
  return RunId{*number};
}

Result<UsersVerdict, openai::ApiError> read_verdict(const std::string& body) {
  openai::JsonReader reader(body, {.depth = 4, .values = 32});
  const openai::Field root = reader.root();
  const std::optional<RunId> run = run_named(root["run"].text().value_or(""));
  if (!run) {
    root["run"].complain("must be the 16 hex digits of murmur.run in an answer's trace");
  }
  const std::optional<bool> is_right = root["right"].boolean();
  // A misspelt name must not take a verdict back.
  const std::vector<std::string_view> names = root.keys();
  if (std::ranges::count(names, "right") == 0) {
    root["right"].complain("must be true, false, or null to take a verdict back");
  }
  if (const auto& problem = reader.problem()) {
    return openai::ApiError{
        .message = problem->message, .param = problem->path, .code = "invalid_value"};
  }
  return UsersVerdict{*run, is_right};
}

Response verdict_response(const UsersVerdict& verdict, const std::optional<Failure>& failure) {
  if (failure && failure->kind == FailureKind::BadRequest) {
    return error_response(
        {.status = 404, .message = say("run_not_found"), .param = "run", .code = "run_not_found"});
  }
  if (failure) { return failure_response(*failure); }
  openai::JsonWriter json;
  json.begin_object().member("run", wire::to_hex(verdict.run)).key("right");
  verdict.is_right ? json.value(*verdict.is_right) : json.null();
  return {.body = json.end_object().take()};
}

}  // namespace

void start_verdict(const Request& request, NodeService& service,
                   const std::shared_ptr<Outbox>& out) {
  const auto verdict = read_verdict(request.body);
  if (!verdict) { return out->end(error_response(verdict.error())); }
  service.judge(verdict->run, verdict->is_right,
                answer_into(out, std::bind_front(verdict_response, *verdict)));
}

}  // namespace murmur::http
