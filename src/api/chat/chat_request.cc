#include "api/chat/chat_request.h"

#include <utility>

#include "api/backends/tool_choice.h"
#include "api/chat/request_fields.h"
#include "api/guards/request_bounds.h"
#include "api/guards/request_weight.h"
#include "api/json/json_reader.h"

namespace murmur::openai {
namespace {

/// Deep enough for the schemas in `tools`, and large enough for any conversation.
constexpr JsonReader::Limits kBodyLimits{.depth = 64, .values = 200'000};
/// The name is repeated in every chunk of the answer.
constexpr std::size_t kModelBytesMax = 256;

RequestHead read_head(const Field& body) {
  const Field model = body["model"];
  const std::string_view name = model.text().value_or("");
  if (name.size() > kModelBytesMax) {
    model.complain("must have at most " + std::to_string(kModelBytesMax) + " bytes");
  }
  return {.model = std::string(name),
          .stream = body["stream"].boolean().value_or(false),
          .include_usage = body["stream_options"]["include_usage"].boolean().value_or(false)};
}

ApiError to_api_error(const JsonProblem& problem) {
  return {.message = problem.message, .param = problem.path, .code = {}};
}

/// Returns the error for a problem that the node finds on behalf of its engine, with the code that
/// an engine's refusal has.
ApiError to_engine_refusal(const JsonProblem& problem) {
  ApiError error = to_api_error(problem);
  error.code = to_string(FailureKind::BadRequest);
  return error;
}

}  // namespace

RequestBody::RequestBody(std::string_view json) : json_(json, kBodyLimits), bytes_(json.size()) {
  json_.refuse_nul();
}

void RequestBody::check_bounds_once() {
  if (!std::exchange(bounds_checked_, true)) { check_bounds(json_.root()); }
}

Result<RequestHead, ApiError> RequestBody::head(ApiFormat api_format) {
  const Field root = json_.root();
  RequestHead head = read_head(root);
  head.generations = count_generations(root, api_format, bytes_);
  if (json_.problem()) { return to_api_error(*json_.problem()); }
  check_bounds_once();
  if (api_format == ApiFormat::Chat) { (void)demanded_tools(root); }
  if (json_.problem()) { return to_engine_refusal(*json_.problem()); }
  return head;
}

Result<void, ApiError> RequestBody::check_messages(ApiFormat api_format) {
  const Field messages = json_.root()["messages"];
  if (api_format == ApiFormat::Chat) {
    check_conversation(messages);
  } else if (messages.is_list() && messages.size() == 0) {
    messages.complain("must be a list of at least one message");
  }
  if (json_.problem()) { return to_engine_refusal(*json_.problem()); }
  return {};
}

Result<ChatRequest, ApiError> RequestBody::chat() {
  const Field root = json_.root();
  ChatRequest request{.head = read_head(root)};
  check_bounds_once();
  request.chat = {.prompt = {.conversation = read_conversation(root["messages"])},
                  .sampling = read_sampling(root),
                  .form = read_form(root)};
  request.murmur = read_run_options(root["murmur"]);
  if (json_.problem()) { return to_api_error(*json_.problem()); }
  return request;
}

}  // namespace murmur::openai
