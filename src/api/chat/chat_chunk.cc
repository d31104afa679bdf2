#include "api/chat/chat_chunk.h"

#include <algorithm>

#include "api/backends/engine_event.h"
#include "api/chat/chat_translation.h"
#include "api/chat/run_report.h"
#include "api/chat/token_odds.h"
#include "api/chat/truncation.h"
#include "api/json/json_members.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

constexpr std::uint32_t kTokensMax = 1'000'000'000;
constexpr double kDayMs = 86'400'000;  // no proposal may take longer (wire::kTimeLeftMax)
constexpr std::size_t kModelNameBytesMax = 256;
constexpr std::size_t kPartnersMax = 16;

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
  return finish_named(field.text().value_or(""));
}

std::uint32_t read_tokens(const Field& field) { return field.count(0, kTokensMax).value_or(0); }

std::optional<prompt::Usage> read_usage(const Field& field) {
  if (!field.exists()) { return std::nullopt; }
  const Field cached = field.child("prompt_tokens_details").child("cached_tokens");
  return prompt::Usage{.prompt_tokens = read_tokens(field["prompt_tokens"]),
                       .completion_tokens = read_tokens(field["completion_tokens"]),
                       .cached_tokens = read_tokens(cached)};
}

std::optional<prompt::Prefill> read_prefill(const Field& field) {
  if (!field.exists()) { return std::nullopt; }
  return prompt::Prefill{read_tokens(field["processed"]), read_tokens(field["total"]),
                         read_tokens(field["seconds_left"])};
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

std::vector<std::string> read_partners(const Field& list) {
  std::vector<std::string> names;
  for (const Field& name : list.items(kPartnersMax)) { names.push_back(read_model(name)); }
  return names;
}

std::vector<prompt::Guessed> read_guessers(const Field& list) {
  std::vector<prompt::Guessed> all;
  for (const Field& it : list.items(kPartnersMax)) {
    all.push_back({read_model(it["node"]), read_tokens(it["tokens"])});
  }
  return all;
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
      .prompt_cut = report["prompt_cut"].boolean().value_or(false),
      .read_with = read_partners(report["read_with"]),
      .guessed_by = read_guessers(report["guessed_by"])};
}

}  // namespace

Result<Chunk> parse_chunk(std::string_view json) {
  JsonReader reader(json, {});
  const Field root = reader.root();
  Chunk chunk;
  if (root["error"].exists() || root["object"].if_text() == "error") {
    chunk.error = read_error(root, 0);
    return chunk;
  }
  read_choice(root["choices"].first(), chunk);
  chunk.usage = read_usage(root["usage"]);
  const Field decode_ms = root["timings"]["predicted_ms"];
  if (decode_ms.exists()) { chunk.decode_time = read_milliseconds(decode_ms); }
  chunk.model = read_model(root["model"]);
  chunk.report = read_report(root["murmur"]["report"]);
  chunk.read_with = read_partners(root["read_with"]);
  chunk.guessed_by = read_guessers(root["guessed_by"]);
  chunk.prefill = read_prefill(root["prompt_progress"]);
  chunk.prefill_s = root["prompt_progress"]["time_ms"].if_number().value_or(0) / 1000;
  chunk.truncated = read_truncated(root);
  if (reader.problem()) { return Error{reader.problem()->message}; }
  return chunk;
}

namespace {

std::string_view name_of(prompt::FinishReason finish) {
  return finish == prompt::FinishReason::Length ? "length" : "stop";
}

JsonWriter begin(const CompletionHead& head, std::string_view object) {
  JsonWriter out;
  out.begin_object();
  out.member("id", head.id).member("object", object);
  out.member("created", head.created_s).member("model", head.model);
  return out;
}

JsonWriter begin_chunk(const CompletionHead& head) { return begin(head, "chat.completion.chunk"); }

/// Writes `choices` up to the open delta of its only choice.
JsonWriter begin_delta(const CompletionHead& head) {
  JsonWriter out = begin_chunk(head);
  out.key("choices").begin_array().begin_object();
  out.member("index", std::uint64_t{0}).key("delta").begin_object();
  return out;
}

void end_delta(JsonWriter& out, std::optional<prompt::FinishReason> finish) {
  out.end_object().key("finish_reason").value_or_null(finish ? name_of(*finish) : "");
  out.end_object().end_array();
}

void write_usage(JsonWriter& out, const prompt::Usage& usage) {
  const auto total = std::uint64_t{usage.prompt_tokens} + usage.completion_tokens;
  out.key("usage").begin_object();
  out.member("prompt_tokens", usage.prompt_tokens);
  out.member("completion_tokens", usage.completion_tokens);
  out.member("total_tokens", total);
  if (usage.cached_tokens > 0) {
    out.key("prompt_tokens_details").begin_object();
    out.member("cached_tokens", usage.cached_tokens).end_object();
  }
  out.end_object();
}

void write_trace(JsonWriter& out, const moa::RunTrace* trace) {
  if (trace != nullptr) { out.key("murmur").raw(trace_json(*trace)); }
}

void write_report(JsonWriter& out, const prompt::GenerationEnd& proposal) {
  const prompt::Timings& timings = proposal.timings;
  out.key("murmur").begin_object().key("report").begin_object();
  out.member("model", proposal.model).member("finish", name_of(proposal.finish));
  write_usage(out, proposal.usage);
  out.member("queue_wait_ms", to_milliseconds(timings.queue_wait));
  out.member("ttft_ms", to_milliseconds(timings.ttft));
  out.member("service_ms", to_milliseconds(timings.service_time));
  out.member("decode_ms", to_milliseconds(timings.decode_time));
  out.member("prompt_cut", proposal.prompt_cut);
  if (!proposal.guessed_by.empty()) {
    out.key("guessed_by").begin_array();
    for (const prompt::Guessed& it : proposal.guessed_by) {
      out.begin_object().member("node", it.node).member("tokens", it.tokens).end_object();
    }
    out.end_array();
  }
  if (!proposal.read_with.empty()) { MemberWriter{out}("read_with", proposal.read_with); }
  out.end_object().end_object();
}

/// Writes it in llama-server's form.
void write_prefill(JsonWriter& out, const std::optional<prompt::Prefill>& prefill) {
  if (!prefill) { return; }
  out.key("prompt_progress").begin_object();
  out.member("processed", prefill->processed).member("total", prefill->total);
  if (prefill->seconds_left > 0) { out.member("seconds_left", prefill->seconds_left); }
  out.end_object();
}

}  // namespace

std::string role_chunk(const CompletionHead& head) {
  JsonWriter out = begin_delta(head);
  out.member("role", "assistant").member("content", "");
  end_delta(out, std::nullopt);
  return out.end_object().take();
}

std::string delta_chunk(const CompletionHead& head, const prompt::Delta& delta) {
  JsonWriter out = begin_delta(head);
  if (!delta.reasoning.empty()) { out.member("reasoning_content", delta.reasoning); }
  if (!delta.text.empty()) { out.member("content", delta.text); }
  end_delta(out, std::nullopt);
  write_prefill(out, delta.prefill);
  return out.end_object().take();
}

std::optional<std::string> engine_chunk(const CompletionHead& head, std::string_view event,
                                        std::uint32_t index) {
  constexpr JsonReader::Limits kEventLimits{.depth = 32, .values = 200'000};
  JsonReader reader(event, kEventLimits);
  const Field choice = reader.root()["choices"].first();
  if (!choice.exists() || reader.root()["prompt_progress"].exists()) { return std::nullopt; }
  JsonWriter out = begin_chunk(head);
  out.key("choices").begin_array().begin_object().member("index", index);
  write_same_members(out, choice, {"index"});
  out.end_object().end_array();
  return out.end_object().take();
}

std::optional<std::string> chunk_of_completion(std::string_view completion) {
  constexpr JsonReader::Limits kWholeLimits{.depth = 32, .values = 1'000'000};
  constexpr std::size_t kChoicesMax = 128;
  JsonReader reader(completion, kWholeLimits);
  const Field choices = reader.root()["choices"];
  std::string streamed;
  for (const Field& choice : choices.items(kChoicesMax)) {
    if (!choice["message"].exists()) { return std::nullopt; }
    MemberEdit edit;
    edit.set("delta", choice["message"].json()).remove("message");
    streamed += (streamed.empty() ? "" : ",") + edit.apply(choice.json());
  }
  if (streamed.empty() || reader.problem()) { return std::nullopt; }
  MemberEdit edit;
  edit.set("object", R"("chat.completion.chunk")").set("choices", '[' + streamed + ']');
  return edit.apply(completion);
}

std::string trace_chunk(const CompletionHead& head, const moa::RunTrace& trace) {
  JsonWriter out = begin_chunk(head);
  out.key("choices").begin_array().end_array();
  write_trace(out, &trace);
  return out.end_object().take();
}

std::string proposal_chunk(const CompletionHead& head, const moa::ProposalPiece& piece) {
  JsonWriter out = begin_delta(head);
  end_delta(out, std::nullopt);
  out.key("murmur").begin_object().key("proposal").begin_object();
  out.member("layer", piece.layer).member("seat", piece.seat);
  out.member("node", piece.node).member("text", piece.text);
  out.end_object().end_object();
  return out.end_object().take();
}

std::string progress_chunk(const CompletionHead& head, const moa::Progress& progress) {
  JsonWriter out = begin_delta(head);
  end_delta(out, std::nullopt);
  out.key("murmur").begin_object().key("progress").begin_object();
  out.member("layer", progress.layer).member("seat", progress.seat);
  out.member("node", progress.node).member("state", to_string(progress.state));
  if (progress.busy) { out.key("busy").raw("true"); }
  if (progress.loading) { out.key("loading").raw("true"); }
  write_prefill(out, progress.prefill);
  out.end_object().end_object();
  return out.end_object().take();
}

std::string finish_chunk(const CompletionHead& head, prompt::FinishReason finish,
                         const moa::RunTrace* trace) {
  JsonWriter out = begin_delta(head);
  end_delta(out, finish);
  write_trace(out, trace);
  return out.end_object().take();
}

std::string report_chunk(const CompletionHead& head, const prompt::GenerationEnd& end) {
  JsonWriter out = begin_delta(head);
  end_delta(out, end.finish);
  write_usage(out, end.usage);
  write_report(out, end);
  return out.end_object().take();
}

std::string usage_chunk(const CompletionHead& head, const prompt::Usage& usage) {
  JsonWriter out = begin_chunk(head);
  out.key("choices").begin_array().end_array();
  write_usage(out, usage);
  return out.end_object().take();
}

std::string completion_json(const CompletionHead& head, const Completion& completion,
                            const moa::RunTrace* trace) {
  JsonWriter out = begin(head, "chat.completion");
  out.key("choices").begin_array().begin_object();
  out.member("index", std::uint64_t{0}).key("message").begin_object();
  out.member("role", "assistant").member("content", completion.text);
  if (!completion.reasoning.empty()) { out.member("reasoning_content", completion.reasoning); }
  out.key("refusal").null().end_object().key("logprobs").null();
  out.member("finish_reason", name_of(completion.finish));
  out.end_object().end_array();
  write_usage(out, completion.usage);
  write_trace(out, trace);
  return out.end_object().take();
}

}  // namespace murmur::openai
