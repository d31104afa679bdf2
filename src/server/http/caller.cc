#include "server/http/caller.h"

#include <string>

#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/say.h"
#include "batches/jobs/owners.h"
#include "platform/accounts.h"
#include "server/attachments/file_loader.h"
#include "server/http/gate.h"
#include "server/http/session.h"

namespace murmur::http {

void identify(Request& request, const Visitor& visitor, const ServerContext& context) {
  if (context.proposals_only) { return; }  // a member has its TLS identity, and stores nothing
  const bool needs_key = context.keys.needed();
  request.is_here = visitor.from_this_machine && !came_by_proxy(request, visitor.own_port) &&
                    (needs_key || !may_name_web_site(request, context.host_names));
  request.account = request.is_here ? visitor.account : std::nullopt;
  if (needs_key) {
    request.owner = owner_of(request, context.keys);
  } else if (!request.account) {
    request.owner = jobs::kGuests;
    request.is_guest = true;
    if (request.idempotency_key.size() < kApiKeyBytesMin) { request.idempotency_key.clear(); }
  } else if (!platform::owns_this_process(*request.account)) {
    request.owner = "account-" + std::to_string(*request.account);
  }
}

std::optional<Response> closed_to_guest(const Request& request) {
  if (!request.is_guest) { return std::nullopt; }
  const bool reads = request.method == "GET" || request.method == "HEAD";
  const bool is_library = request.path == kLibraryPath;
  if (is_library && !reads) {
    return error_response(
        {.status = 403, .message = say("library_needs_key"), .code = "key_needed"});
  }
  if (!reads || !(is_library || request.path == kFilesPath || request.path == "/v1/batches")) {
    return std::nullopt;
  }
  openai::JsonWriter out;
  out.begin_object().raw_members(
      R"("object":"list","data":[],"first_id":null,"last_id":null,"has_more":false)");
  openai::MemberWriter{out.key("murmur").begin_object()}(
      "unlisted", Sentence("without an API key, this node lists stored work only on its own "
                           "machine; use the work's id, or start the node with --api-key-file"));
  return Response{.body = out.end_object().end_object().take(),
                  .more_headers = "Cache-Control: no-store\r\n"};
}

}  // namespace murmur::http
