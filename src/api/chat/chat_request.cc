#include "api/chat/chat_request.h"

#include <utility>

#include "api/backends/server_dialect.h"
#include "api/calls/request.h"
#include "api/chat/request_fields.h"
#include "api/guards/request_bounds.h"
#include "api/json/json_members.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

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

/// Returns the error for a problem that the node finds on behalf of its engine, with the code that
/// an engine's refusal has.
ApiError to_engine_refusal(const JsonProblem& problem) {
  ApiError error = to_bad_request(problem);
  error.code = to_string(FailureKind::BadRequest);
  return error;
}

}  // namespace

ApiError to_bad_request(const JsonProblem& problem) {
  return {.message = problem.message, .param = problem.path, .code = {}};
}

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
  if (json_.problem()) { return to_bad_request(*json_.problem()); }
  check_bounds_once();
  if (api_format == ApiFormat::Chat) { (void)calls::demanded_tools(root); }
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

Result<ChatRequest, ApiError> RequestBody::chat(bool takes_pictures) {
  const Field root = json_.root();
  ChatRequest request{.head = read_head(root)};
  check_bounds_once();
  request.chat = {.prompt = {.conversation = read_conversation(root["messages"], takes_pictures)},
                  .sampling = read_sampling(root),
                  .form = read_form(root)};
  request.murmur = read_run_options(root["murmur"]);
  request.wants_thoughts = asks_for_thoughts(root);
  if (json_.problem()) { return to_bad_request(*json_.problem()); }
  return request;
}

namespace {

void write_message_content(JsonWriter& out, const prompt::Message& message) {
  if (message.pictures.empty()) {
    out.member("content", message.content);
    return;
  }
  const std::string_view text = message.content;
  std::size_t written = 0;
  const auto write_text_until = [&](std::size_t end) {
    if (end <= written || end > text.size() || (end < text.size() && text[end] != '\n')) { return; }
    out.begin_object().member("type", "text");
    out.member("text", text.substr(written, end - written)).end_object();
    written = end + 1;
  };
  out.key("content").begin_array();
  for (std::size_t i = 0; i < message.pictures.size(); ++i) {
    const std::size_t place = i < message.picture_places.size() ? message.picture_places[i] : 0;
    write_text_until(place);
    out.begin_object().member("type", "image_url");
    out.key("image_url").begin_object().member("url", message.pictures[i]);
    out.end_object().end_object();
  }
  write_text_until(text.size());
  out.end_array();
}

void write_messages(JsonWriter& out, const prompt::Conversation& conversation) {
  out.key("messages").begin_array();
  for (const prompt::Message& message : conversation) {
    out.begin_object();
    write_message_content(out.member("role", to_string(message.role)), message);
    out.raw_members(message.fields).end_object();
  }
  out.end_array();
}

void write_sampling(JsonWriter& out, const prompt::Sampling& sampling) {
  if (sampling.max_tokens) { out.member("max_tokens", *sampling.max_tokens); }
  if (sampling.temperature) { out.member("temperature", *sampling.temperature); }
  if (sampling.top_p) { out.member("top_p", *sampling.top_p); }
  if (sampling.seed) { out.member("seed", *sampling.seed); }
  if (!sampling.stop.empty()) { MemberWriter{out}("stop", sampling.stop); }
  out.raw_members(sampling.sampler_fields).raw_members(sampling.template_fields);
}

/// If the last message is the beginning of an answer, asks llama-server and vLLM to continue it.
void write_continuation(JsonWriter& out, const prompt::Conversation& messages) {
  if (messages.back().role != prompt::Role::Assistant) { return; }
  out.member("add_generation_prompt", false).member("continue_final_message", true);
}

/// Requests a stream whose last chunk has the usage.
void write_stream(JsonWriter& out) {
  out.member("stream", true);
  out.key("stream_options").begin_object().member("include_usage", true).end_object();
}

}  // namespace

std::string proposal_body(const wire::Propose& propose) {
  JsonWriter out;
  out.begin_object().member("model", "local");
  write_messages(out, *propose.prompt.conversation);
  write_stream(out);
  write_sampling(out, propose.sampling);
  if (propose.sampling.is_default_temperature) { out.member(kDefaultTemperatureField, true); }
  if (propose.sampling.truncates) { out.member("truncation", "auto"); }
  if (propose.form) { out.raw_members(propose.form->fields); }
  if (propose.prompt.proposals && !propose.prompt.proposals->empty()) {
    MemberWriter{out.key("murmur").begin_object()}("proposals", *propose.prompt.proposals);
    out.end_object();
  }
  out.end_object();
  return out.take();
}

std::string proposal_body(const wire::Propose& propose, std::string_view model,
                          const prompt::Conversation& rendered) {
  JsonWriter out;
  out.begin_object().member("model", model);
  write_messages(out, rendered);
  write_continuation(out, rendered);
  write_stream(out);
  write_sampling(out, propose.sampling);
  if (propose.form) { out.raw_members(propose.form->fields); }
  out.end_object();
  return out.take();
}

std::string engine_body(const prompt::Conversation& messages, const prompt::Sampling& sampling,
                        const prompt::AnswerFormPtr& form, const EngineFields& fields) {
  JsonWriter out;
  out.begin_object();
  if (!fields.model.empty()) { out.member("model", fields.model); }
  write_messages(out, messages);
  if (fields.stream_options) {
    write_stream(out);
  } else {
    out.member("stream", true);
  }
  if (fields.progress) { out.member("return_progress", true); }
  if (fields.continuation) { write_continuation(out, messages); }
  write_sampling(out, sampling);
  if (sampling.truncates) { out.member("truncation", "auto"); }
  if (form) { out.raw_members(form->fields); }
  out.end_object();
  return out.take();
}

std::string counting_body(const prompt::Conversation& messages, const prompt::AnswerFormPtr& form,
                          std::string_view model) {
  JsonWriter out;
  out.begin_object();
  if (!model.empty()) { out.member("model", model); }
  write_messages(out, messages);
  if (form) { out.raw_members(form->fields); }
  out.end_object();
  return out.take();
}

}  // namespace murmur::openai
