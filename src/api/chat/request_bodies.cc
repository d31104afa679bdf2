#include "api/chat/chat_request.h"
#include "api/json/json_writer.h"
#include "node/wire/abilities.h"

namespace murmur::openai {
namespace {

void write_messages(JsonWriter& out, const prompt::Conversation& conversation) {
  out.key("messages").begin_array();
  for (const prompt::Message& message : conversation) {
    out.begin_object();
    out.member("role", to_string(message.role)).member("content", message.content);
    out.raw_members(message.fields).end_object();
  }
  out.end_array();
}

void write_texts(JsonWriter& out, std::string_view name, const std::vector<std::string>& texts) {
  out.key(name).begin_array();
  for (const std::string& text : texts) { out.value(text); }
  out.end_array();
}

void write_sampling(JsonWriter& out, const prompt::Sampling& sampling) {
  if (sampling.max_tokens) { out.member("max_tokens", *sampling.max_tokens); }
  if (sampling.temperature) { out.member("temperature", *sampling.temperature); }
  if (sampling.top_p) { out.member("top_p", *sampling.top_p); }
  if (sampling.seed) { out.member("seed", *sampling.seed); }
  if (!sampling.stop.empty()) { write_texts(out, "stop", sampling.stop); }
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
  if (propose.sampling.truncates) { out.member("truncation", "auto"); }
  if (propose.form) { out.raw_members(propose.form->fields); }
  const bool has_proposals = propose.prompt.proposals && !propose.prompt.proposals->empty();
  const bool needs_ability = wire::needed_for(propose.sampling, propose.form).any();
  if (has_proposals || needs_ability) {
    out.key("murmur").begin_object();
    if (has_proposals) { write_texts(out, "proposals", *propose.prompt.proposals); }
    if (needs_ability) { out.member(wire::kAbilityProbe, false); }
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
