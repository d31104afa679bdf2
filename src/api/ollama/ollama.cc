#include "api/ollama/ollama.h"

#include <chrono>
#include <cstdio>

#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kLatest = ":latest";

}  // namespace

std::string to_ollama_name(std::string_view model) {
  const bool has_tag = model.find(':') != model.npos;
  return std::string(model).append(has_tag ? "" : kLatest);
}

std::string from_ollama_name(std::string_view name) {
  if (name.ends_with(kLatest)) { name.remove_suffix(kLatest.size()); }
  return std::string(name);
}

std::string ollama_time(std::int64_t unix_s) {
  const std::chrono::sys_seconds time{std::chrono::seconds(unix_s)};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d+00:00",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(clock.hours().count()),
                static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()));
  return text;
}

std::string to_ollama_json(const ApiError& error) {
  JsonWriter out;
  out.begin_object().member("error", error.message).end_object();
  return out.take();
}

std::optional<std::string> answer_to_load(ApiFormat api_format, const Field& body,
                                          std::int64_t now_s) {
  if (api_format == ApiFormat::OllamaEmbeddings) {
    if (!body["input"].is_list() || body["input"].size() > 0) { return std::nullopt; }
    JsonWriter out;
    out.begin_object().member("model", body["model"].text().value_or(""));
    return out.key("embeddings").raw("[]").end_object().take();
  }
  const bool is_chat = api_format == ApiFormat::OllamaChat;
  const Field question = body[is_chat ? "messages" : "prompt"];
  const bool is_empty = !question.exists() || (question.is_text() && question.size() == 0) ||
                        (question.is_list() && question.size() == 0);
  if (!is_empty || body["images"].size() > 0 || body["suffix"].size() > 0) { return std::nullopt; }
  JsonWriter out;
  out.begin_object().member("model", body["model"].text().value_or(""));
  out.member("created_at", ollama_time(now_s));
  if (is_chat) {
    out.key("message").begin_object().member("role", "assistant").member("content", "");
    out.end_object();
  } else {
    out.member("response", "");
  }
  const bool unloads =
      body["keep_alive"].if_number() == 0.0 || body["keep_alive"].json() == R"("0s")";
  out.member("done_reason", unloads ? "unload" : "load").member("done", true).end_object();
  return out.take();
}

ApiFormat engine_format(ApiFormat api_format, const Field& body) {
  if (api_format != ApiFormat::OllamaPrompt) { return ApiFormat::Chat; }
  if (body["raw"].boolean().value_or(false)) { return ApiFormat::Text; }
  return body["suffix"].size() > 0 ? ApiFormat::Native : ApiFormat::Chat;
}

}  // namespace murmur::openai
