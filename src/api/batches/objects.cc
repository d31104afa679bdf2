#include "api/batches/objects.h"

#include <array>
#include <cmath>
#include <utility>

#include "api/ollama/ollama.h"
#include "base/mime.h"

namespace murmur::openai {
namespace {

std::string_view media_type_of(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kTypes{
      {{"pdf", "application/pdf"},
       {"txt", "text/plain"},
       {"md", "text/markdown"},
       {"csv", "text/csv"},
       {"html", "text/html"},
       {"json", "application/json"}}};
  const std::string ending = header_token(name.substr(name.rfind('.') + 1));
  for (const auto& [its, type] : kTypes) {
    if (its == ending) { return type; }
  }
  return "application/octet-stream";
}

void write_batch_errors(JsonWriter& out, const std::vector<BatchError>& errors) {
  out.key("errors");
  if (errors.empty()) {
    out.null();
    return;
  }
  out.begin_object().member("object", "list").key("data").begin_array();
  for (const BatchError& error : errors) { write_batch_error(out, error); }
  out.end_array().end_object();
}

void write_batch_times(JsonWriter& out, const BatchObject& batch) {
  const NullableWriter nullable{out.member("created_at", batch.created_at)};
  nullable.number("in_progress_at", batch.in_progress_at);
  nullable.number("expires_at", batch.expires_at);
  nullable.number("finalizing_at", batch.finalizing_at);
  nullable.number("completed_at", batch.completed_at);
  nullable.number("failed_at", batch.failed_at);
  nullable.number("expired_at", batch.expired_at);
  nullable.number("cancelling_at", batch.cancelling_at);
  nullable.number("cancelled_at", batch.cancelled_at);
}

void write_batch_counts(JsonWriter& out, const BatchObject& batch) {
  out.key("request_counts").begin_object().member("total", batch.total);
  out.member("completed", batch.completed).member("failed", batch.failed).end_object();
  // OpenAI's SDKs require the details, which a node does not count.
  out.key("usage").begin_object().member("input_tokens", batch.input_tokens);
  out.key("input_tokens_details").raw(R"({"cached_tokens":0})");
  out.member("output_tokens", batch.output_tokens);
  out.key("output_tokens_details").raw(R"({"reasoning_tokens":0})");
  out.member("total_tokens", batch.input_tokens + batch.output_tokens).end_object();
}

void write_batch_member(JsonWriter& out, const BatchMember& member) {
  const NullableWriter nullable{out.begin_object().member("name", member.name)};
  out.member("display_name", member.display_name.empty() ? member.name : member.display_name);
  nullable.text("model", member.model);
  out.member("lines", member.lines).member("state", member.state);
  nullable.sentence("reason", member.reason);
  out.member("agreed", member.agreed).member("compared", member.compared).end_object();
}

void write_batch_extras(JsonWriter& out, const BatchObject& batch) {
  const BatchProgress& progress = batch.progress;
  const NullableWriter nullable{out.key("murmur").begin_object().member("models", batch.models)};
  nullable.json("task", batch.task);
  nullable.text("filename", batch.filename);
  out.member("lines_per_second", progress.lines_per_second).key("seconds_left");
  progress.seconds_left ? out.value(std::ceil(*progress.seconds_left)) : out.null();
  nullable.sentence("trouble", progress.trouble);
  out.member("cut_off", progress.cut_off).member("unusable", progress.unusable);
  out.key("members").begin_array();
  for (const BatchMember& member : progress.members) { write_batch_member(out, member); }
  out.end_array().end_object();
}

template <class Object>
std::string page_of_list(const std::vector<Object>& objects, bool has_more) {
  JsonWriter out;
  out.begin_object().member("object", "list").key("data").begin_array();
  for (const Object& object : objects) { out.raw(to_json(object)); }
  const NullableWriter nullable{out.end_array()};
  nullable.text("first_id", objects.empty() ? "" : objects.front().id);
  nullable.text("last_id", objects.empty() ? "" : objects.back().id);
  return out.member("has_more", has_more).end_object().take();
}

}  // namespace

std::string to_json(const FileObject& file) {
  JsonWriter out;
  out.begin_object().member("id", file.id).member("object", "file").member("bytes", file.bytes);
  out.member("created_at", file.created_at);
  NullableWriter{out}.number("expires_at", file.expires_at);
  out.member("filename", file.filename).member("purpose", file.purpose);
  return out.member("status", "processed").key("status_details").null().end_object().take();
}

std::string to_json(const BatchObject& batch) {
  JsonWriter out;
  const NullableWriter nullable{out.begin_object().member("id", batch.id)};
  out.member("object", "batch").member("endpoint", batch.endpoint);
  out.member("input_file_id", batch.input_file_id);
  out.member("completion_window", batch.completion_window).member("status", batch.status);
  nullable.text("output_file_id", batch.output_file_id);
  nullable.text("error_file_id", batch.error_file_id);
  write_batch_errors(out, batch.errors);
  write_batch_times(out, batch);
  write_batch_counts(out, batch);
  nullable.json("metadata", batch.metadata);
  write_batch_extras(out, batch);
  return out.end_object().take();
}

std::string to_json(const std::vector<FileObject>& files, bool has_more) {
  return page_of_list(files, has_more);
}

std::string to_json(const std::vector<BatchObject>& batches, bool has_more) {
  return page_of_list(batches, has_more);
}

std::string to_anthropic_json(const FileObject& file) {
  JsonWriter out;
  out.begin_object().member("id", file.id).member("type", "file").member("filename", file.filename);
  out.member("mime_type", media_type_of(file.filename)).member("size_bytes", file.bytes);
  out.member("created_at", ollama_time(file.created_at))
      .member("expires_at", ollama_time(file.expires_at));
  return out.member("downloadable", true).end_object().take();
}

std::string to_anthropic_json(const std::vector<FileObject>& files, bool has_more) {
  JsonWriter out;
  out.begin_object().key("data").begin_array();
  for (const FileObject& file : files) { out.raw(to_anthropic_json(file)); }
  const NullableWriter nullable{out.end_array().member("has_more", has_more)};
  nullable.text("first_id", files.empty() ? "" : files.front().id);
  nullable.text("last_id", files.empty() ? "" : files.back().id);
  nullable.text("next_page", has_more ? files.back().id : "");
  return out.end_object().take();
}

std::string deleted_json(std::string_view object, std::string_view id) {
  JsonWriter out;
  out.begin_object().member("id", id).member("object", object).member("deleted", true);
  if (object == "file") { out.member("type", "file_deleted"); }  // for Anthropic's clients
  return out.end_object().take();
}

}  // namespace murmur::openai
