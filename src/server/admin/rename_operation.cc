#include "server/admin/rename_operation.h"

#include <string>

#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "server/admin/cluster_json.h"
#include "server/admin/operation.h"

namespace murmur::http {
namespace {

Result<Renaming, openai::ApiError> renaming_in(const std::string& body) {
  openai::JsonReader reader(body, {.depth = 2, .values = 8});
  const auto member = reader.root()["member"].text();
  const auto name = reader.root()["display_name"].text();
  if (const auto& problem = reader.problem()) {
    return openai::ApiError{
        .message = problem->message, .param = problem->path, .code = "invalid_value"};
  }
  if (!name) {
    return openai::ApiError{.message = "display_name is missing; \"\" restores the default",
                            .param = "display_name",
                            .code = "invalid_value"};
  }
  return Renaming{.member = std::string(member.value_or("")), .display_name = std::string(*name)};
}

Response response_to_refusal(const RenameRefusal& refusal) {
  const auto about_name = [&](unsigned status, const char* code) {
    return error_response(
        {.status = status, .message = refusal.message, .param = "display_name", .code = code});
  };
  switch (refusal.why) {
    case RenameRefusal::Why::TooLong: return about_name(400, "name_too_long");
    case RenameRefusal::Why::NotPrintable: return about_name(400, "name_not_printable");
    case RenameRefusal::Why::Taken: return about_name(409, "name_taken");
    case RenameRefusal::Why::Other: break;
  }
  return response_to(Error{refusal.message});
}

}  // namespace

void start_renaming(const Request& request, ClusterService& cluster,
                    const std::shared_ptr<Outbox>& out) {
  const auto wish = renaming_in(request.body);
  if (!wish) { return out->end(error_response(wish.error())); }
  const auto to_response = [](const Result<Renaming, RenameRefusal>& done) {
    return done ? Response{.body = to_json(*done)} : response_to_refusal(done.error());
  };
  cluster.rename(*wish, answer_into(out, to_response));
}

bool is_new_name(const Request& request) {
  return request.method == "POST" && request.path == "/murmur/name";
}

Response take_new_name(const Request& request, ClusterService& cluster) {
  const auto order = renaming_in(request.body);
  return order ? response_to(cluster.take_new_name(*order)) : error_response(order.error());
}

}  // namespace murmur::http
