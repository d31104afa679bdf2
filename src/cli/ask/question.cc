#include "cli/ask/question.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "base/key_spelling.h"

namespace murmur::cli {
namespace {

using openai::JsonWriter;

void write_message(JsonWriter& out, const char* role, const std::string& content) {
  out.begin_object().member("role", role).member("content", content).end_object();
}

void write_question(JsonWriter& out, const std::string& prompt,
                    const std::vector<AttachedFile>& files) {
  if (files.empty()) { return write_message(out, "user", prompt); }
  out.begin_object().member("role", "user").key("content").begin_array();
  for (const AttachedFile& file : files) {
    out.begin_object().member("type", "file").key("file").begin_object();
    out.member("file_id", file.id).member("filename", file.name).end_object().end_object();
  }
  out.begin_object().member("type", "text").member("text", prompt).end_object();
  out.end_array().end_object();
}

void write_schema(JsonWriter& out, const std::string& schema) {
  out.key("response_format").begin_object().member("type", "json_schema");
  out.key("json_schema").begin_object().member("name", "answer").key("schema").raw(schema);
  out.end_object().end_object();
}

void write_run_options(JsonWriter& out, const Question& question) {
  out.key("murmur").begin_object();
  if (question.layers) { out.member("layers", *question.layers); }
  if (question.fan_out) { out.member("fan_out", *question.fan_out); }
  if (!question.choice.empty()) { out.member("choice", question.choice); }
  if (question.samples) { out.member("samples", *question.samples); }
  if (!question.aggregator.empty()) { out.member("aggregator", question.aggregator); }
  if (!question.kind.empty()) { out.member("kind", question.kind); }
  if (question.deadline) {
    const double milliseconds = std::ceil(to_milliseconds(*question.deadline));
    out.member("deadline_ms", static_cast<std::int64_t>(milliseconds));
  }
  if (question.wait_for_all) { out.member("wait_for_all", true); }
  if (!question.read_ahead) { out.member("read_ahead", false); }
  if (!question.supervisor.empty()) { out.member("supervisor", question.supervisor); }
  if (!question.long_input.empty()) { out.member("long_input", question.long_input); }
  if (question.sources_apart) { out.member("sources", "apart"); }
  switch (question.trace) {
    case Question::Trace::Off: break;
    case Question::Trace::Final: out.member("trace", true); break;
    case Question::Trace::Stream: out.member("trace", "stream"); break;
  }
  out.end_object();
}

bool is_named_as_picture(const AttachedFile& file) {
  constexpr std::array kEndings{".jpg", ".jpeg", ".png", ".gif", ".webp", ".heic", ".heif"};
  const std::string name = lowered(file.name);
  return std::ranges::any_of(kEndings, [&](const char* it) { return name.ends_with(it); });
}

// An empty plan means the node's default.
std::string model_of(const std::string& plan) {
  if (plan == "local") { return plan; }
  return plan.empty() ? "murmur" : "murmur:" + plan;
}

constexpr std::size_t kFitsAnyContextBytes = 512;

}  // namespace

bool may_be_read(const Question& question) {
  return !question.files.empty() || question.prompt.size() > kFitsAnyContextBytes;
}

void prepare_reading(Question& question) {
  // An earlier message or the system text may be read as a document too.
  std::size_t earlier = question.system.size();
  for (const Turn& turn : question.before) { earlier += turn.question.size() + turn.answer.size(); }
  question.sources_apart = may_be_read(question) || earlier > kFitsAnyContextBytes;
  if (!question.files.empty() && question.plan.empty() && question.layers == 0U) {
    question.plan = "local";  // the node's own model alone
    question.layers.reset();
  }
}

std::optional<Question> question_ahead(Question next) {
  constexpr std::uint64_t kShortTokensMax = 3000;
  constexpr std::array<std::string_view, 5> kPlansOfOneCall{"", "auto", "fast", "best", "local"};
  if (std::ranges::count(kPlansOfOneCall, next.plan) == 0 || !next.supervisor.empty() ||
      !next.model.empty()) {
    return {};
  }
  std::uint64_t tokens = 0;
  for (const AttachedFile& file : next.files) {
    if (file.id.empty() || file.path.starts_with(kLibraryScheme) || is_named_as_picture(file)) {
      return {};
    }
    tokens += file.tokens;
  }
  if (next.files.empty() || tokens > kShortTokensMax) { return {}; }
  next.prompt = "…";
  next.max_tokens = 1;
  next.plan = "local";  // the user may still choose to keep the file here
  prepare_reading(next);
  return next;
}

std::string chat_body(const Question& question) {
  JsonWriter out;
  out.begin_object();
  out.member("model", question.model.empty() ? model_of(question.plan) : question.model);
  out.key("messages").begin_array();
  if (!question.system.empty()) { write_message(out, "system", question.system); }
  // A new file stands apart from the others, so that the node knows which one "this" is.
  std::vector<AttachedFile> old_files;
  std::vector<AttachedFile> files;
  // Pictures keep their place, so that the model need not look at them again.
  const bool is_apart =
      !question.before.empty() && (!std::ranges::all_of(question.files, &AttachedFile::is_old) ||
                                   std::ranges::all_of(question.files, is_named_as_picture));
  for (const AttachedFile& file : question.files) {
    (is_apart && file.is_old ? old_files : files).push_back(file);
  }
  for (const Turn& turn : question.before) {
    write_question(out, turn.question, std::exchange(old_files, {}));
    write_message(out, "assistant", turn.answer);
  }
  write_question(out, question.prompt, files);
  out.end_array();
  if (!question.before.empty()) { out.member("truncation", "auto"); }
  out.member("stream", true);
  out.key("stream_options").begin_object().member("include_usage", true).end_object();
  if (question.max_tokens) { out.member("max_tokens", *question.max_tokens); }
  if (question.temperature) { out.member("temperature", *question.temperature); }
  if (question.seed) { out.member("seed", *question.seed); }
  if (!question.think.empty()) { out.member("enable_thinking", question.think == "on"); }
  if (!question.schema.empty()) { write_schema(out, question.schema); }
  write_run_options(out, question);
  out.end_object();
  return out.take();
}

net::HttpRequest chat_request(const Question& question) {
  net::HttpRequest request;
  request.method = "POST";
  request.target = "/v1/chat/completions";
  request.headers = {{"Content-Type", "application/json"}, {"Accept", "text/event-stream"}};
  request.body = chat_body(question);
  return request;
}

}  // namespace murmur::cli
