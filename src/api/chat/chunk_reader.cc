#include <algorithm>

#include "api/backends/error_reader.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/token_odds.h"
#include "api/chat/truncation.h"
#include "api/json/json_reader.h"

namespace murmur::openai {
namespace {

constexpr std::uint64_t kTokensMax = 1'000'000'000;
constexpr double kDayMs = 86'400'000;  // no proposal may take longer (wire::kTimeLeftMax)
constexpr std::size_t kModelNameBytesMax = 256;

/// Returns a model's text without NUL. A model can generate NUL, but requests must not contain it:
/// every peer would refuse the next layer's prompt.
std::string generated_text(const Field& field) {
  std::string text(field.text().value_or(""));
  if (text.find('\0') != text.npos) { std::replace(text.begin(), text.end(), '\0', ' '); }
  return text;
}

std::string read_model(const Field& field) {
  return one_line(field.text().value_or(""), kModelNameBytesMax);
}

std::optional<prompt::FinishReason> read_finish(const Field& field) {
  const std::optional<std::string_view> reason = field.text();
  if (!reason || reason->empty()) { return std::nullopt; }
  return *reason == "length" ? prompt::FinishReason::Length : prompt::FinishReason::Stop;
}

std::uint32_t read_tokens(const Field& field) {
  return static_cast<std::uint32_t>(field.whole_number(0, kTokensMax).value_or(0));
}

std::optional<prompt::Usage> read_usage(const Field& field) {
  if (!field.exists()) { return std::nullopt; }
  return prompt::Usage{.prompt_tokens = read_tokens(field["prompt_tokens"]),
                       .completion_tokens = read_tokens(field["completion_tokens"])};
}

std::optional<prompt::Prefill> read_prefill(const Field& field) {
  if (!field.exists()) { return std::nullopt; }
  return prompt::Prefill{read_tokens(field["processed"]), read_tokens(field["total"])};
}

void read_choice(const Field& choice, Chunk& chunk) {
  const Field delta = choice["delta"];
  chunk.text = generated_text(delta["content"]);
  // "reasoning_content" is the name in DeepSeek and llama-server; "reasoning" that in Ollama.
  const Field reasoning = delta["reasoning_content"];
  chunk.reasoning = generated_text(reasoning.exists() ? reasoning : delta["reasoning"]);
  chunk.finish = read_finish(choice["finish_reason"]);
  chunk.odds = read_odds(choice);
}

Duration read_milliseconds(const Field& field) {
  return from_seconds(field.number(0, kDayMs).value_or(0) * 1e-3);
}

std::optional<prompt::GenerationEnd> read_report(const Field& report) {
  if (!report.exists()) { return std::nullopt; }
  return prompt::GenerationEnd{
      .model = read_model(report["model"]),
      .finish = read_finish(report["finish"]).value_or(prompt::FinishReason::Stop),
      .usage = read_usage(report["usage"]).value_or(prompt::Usage{}),
      .timings = {.queue_wait = read_milliseconds(report["queue_wait_ms"]),
                  .ttft = read_milliseconds(report["ttft_ms"]),
                  .service_time = read_milliseconds(report["service_ms"]),
                  .decode_time = read_milliseconds(report["decode_ms"])},
      .prompt_cut = report["prompt_cut"].boolean().value_or(false)};
}

}  // namespace

Result<Chunk> parse_chunk(std::string_view json) {
  JsonReader reader(json, {});
  const Field root = reader.root();
  Chunk chunk;
  if (root["error"].exists() || (root["object"].is_text() && root["object"].text() == "error")) {
    chunk.error = read_error(root, 0);
    return chunk;
  }
  read_choice(root["choices"].first(), chunk);
  chunk.usage = read_usage(root["usage"]);
  const Field decode_ms = root["timings"]["predicted_ms"];
  if (decode_ms.exists()) { chunk.decode_time = read_milliseconds(decode_ms); }
  chunk.model = read_model(root["model"]);
  chunk.report = read_report(root["murmur"]["report"]);
  chunk.prefill = read_prefill(root["prompt_progress"]);
  chunk.truncated = read_truncated(root);
  if (reader.problem()) { return Error{reader.problem()->message}; }
  return chunk;
}

}  // namespace murmur::openai
