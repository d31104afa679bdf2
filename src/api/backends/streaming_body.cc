#include "api/chat/chat_request.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

/// Returns whether it streams and can report the progress of a prefill.
bool has_progress(ApiFormat api_format) {
  // llama-server reads only a few fields of Anthropic's body, and none for progress.
  return api_format != ApiFormat::Whole && api_format != ApiFormat::Messages;
}

}  // namespace

std::string streaming_body(std::string_view body, ApiFormat api_format,
                           const EngineFields& fields) {
  MemberEdit ours;
  if (api_format != ApiFormat::Whole) { ours.set("stream", "true"); }
  if (api_format == ApiFormat::Chat) {
    if (fields.stream_options) {
      ours.set("stream_options", R"({"include_usage":true})");
    } else {
      ours.remove("stream_options");
    }
  }
  if (!fields.progress) {
    ours.remove("return_progress");
  } else if (has_progress(api_format)) {
    ours.set("return_progress", "true");
  }
  if (!fields.model.empty()) {
    JsonWriter name;
    name.value(fields.model);
    ours.set("model", name.take());
  }
  return ours.empty() ? std::string(body) : ours.apply(body);
}

std::string whole_body(std::string_view body) {
  MemberEdit ours;
  ours.set("stream", "false").remove("stream_options").remove("return_progress");
  return ours.apply(body);
}

}  // namespace murmur::openai
