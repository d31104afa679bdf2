#include <algorithm>
#include <optional>

#include "api/chat/request_fields.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "api/ollama/ollama_context.h"
#include "api/streams/answer_writer.h"

// Ollama's documentation, "Generate a chat completion" and "Generate a completion".
namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kOllamaAnswerLimits{.depth = 64, .values = 4'000'000};

/// The content of one object of an answer.
struct OllamaContent {
  std::string text = {};
  std::string thinking = {};
  std::string calls = {};  ///< the entries of a list, as JSON
  std::string logprobs = {};  ///< the same
};

/// Returns the conversation up to the request's prompt; nothing if its answer has no `context`.
std::optional<OllamaContext> context_with_prompt(ApiFormat api_format, const Field& request) {
  const bool has_context = api_format == ApiFormat::OllamaPrompt &&
                           engine_format(api_format, request) == ApiFormat::Chat;
  if (!has_context) { return std::nullopt; }
  OllamaContext context = read_ollama_context(request);
  std::string& prompt = context.turns.emplace_back(request["prompt"].text().value_or(""));
  if (request["images"].size() > 0) { prompt.append("\n").append(words_for_attachment("image")); }
  return context;
}

/// Writes an object for each piece of a stream, or one for the whole answer. The last one has the
/// numbers of tokens and the times.
class OllamaWriter final : public AnswerWriter {
 public:
  OllamaWriter(CompletionHead head, ApiFormat api_format, const Field& request, OnEvent on_event)
      : AnswerWriter(std::move(head), std::move(on_event)),
        is_chat_(api_format == ApiFormat::OllamaChat),
        streams_(request["stream"].boolean().value_or(true)),
        context_(context_with_prompt(api_format, request)) {
    limit_alternatives(request);
  }

  void fail(const ApiError& error) override { emit("", to_ollama_json(error)); }

 private:
  void begin() override {}
  void open(const Block& /*block*/) override {}

  void grow(const Block& block, std::string_view piece) override {
    if (!streams_ || block.kind == Kind::Call) { return; }
    OllamaContent content{.logprobs = extras().logprobs};
    (block.kind == Kind::Text ? content.text : content.thinking) = piece;
    send(content);
  }

  /// Ollama sends a tool call in one piece.
  void close(const Block& block) override {
    if (streams_ && block.kind == Kind::Call) {
      send({.calls = call_json(block), .logprobs = block.logprobs});
    }
  }

  void conclude(const End& end) override {
    JsonWriter out = object_with(streams_ ? OllamaContent() : whole());
    const bool is_cut = end.finish == prompt::FinishReason::Length;
    out.member("done", true).member("done_reason", is_cut ? "length" : "stop");
    if (context_) {
      context_->turns.push_back(whole().text);
      out.key("context").raw(to_json(*context_));
    }
    const prompt::Timings& timings = end.timings;
    write_time(out, "total_duration", timings.queue_wait + timings.service_time);
    out.member("load_duration", std::int64_t{0});
    out.member("prompt_eval_count", end.usage.prompt_tokens);
    write_time(out, "prompt_eval_duration", timings.ttft - timings.queue_wait);
    out.member("eval_count", end.usage.completion_tokens);
    write_time(out, "eval_duration", timings.decode_time);
    write_murmur(out, end);
    emit("", out.end_object().take());
  }

  /// In nanoseconds, and never 0: clients divide by these times.
  static void write_time(JsonWriter& out, std::string_view name, Duration time) {
    out.member(name, std::max<std::int64_t>(std::chrono::nanoseconds(time).count(), 1));
  }

  [[nodiscard]] static std::string call_json(const Block& block) {
    const bool is_object = !JsonReader(block.text, kOllamaAnswerLimits).problem();
    std::string arguments = is_object ? block.text : "{}";
    // Each answer is one line. In valid JSON, line breaks are only between the values.
    std::ranges::replace_if(
        arguments, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    JsonWriter out;
    out.begin_object().member("id", block.call_id).key("function").begin_object();
    out.member("index", block.call).member("name", block.tool);
    out.key("arguments").raw(arguments).end_object().end_object();
    return out.take();
  }

  [[nodiscard]] OllamaContent whole() const {
    OllamaContent content;
    for (const Block& block : blocks()) {
      if (!content.logprobs.empty() && !block.logprobs.empty()) { content.logprobs += ','; }
      content.logprobs += block.logprobs;
      switch (block.kind) {
        case Kind::Notes: content.thinking += block.text; break;
        case Kind::Text: content.text += block.text; break;
        case Kind::Call:
          if (!content.calls.empty()) { content.calls += ','; }
          content.calls += call_json(block);
          break;
      }
    }
    return content;
  }

  [[nodiscard]] JsonWriter object_with(const OllamaContent& content) const {
    JsonWriter out;
    out.begin_object().member("model", head().model);
    out.member("created_at", ollama_time(head().created_s));
    if (is_chat_) { out.key("message").begin_object().member("role", "assistant"); }
    out.member(is_chat_ ? "content" : "response", content.text);
    if (!content.thinking.empty()) { out.member("thinking", content.thinking); }
    if (!content.calls.empty()) { out.key("tool_calls").raw("[" + content.calls + "]"); }
    if (is_chat_) { out.end_object(); }
    if (!content.logprobs.empty()) { out.key("logprobs").raw("[" + content.logprobs + "]"); }
    return out;
  }

  void send(const OllamaContent& content) {
    JsonWriter out = object_with(content);
    emit("", out.member("done", false).end_object().take());
  }

  bool is_chat_;
  bool streams_;
  std::optional<OllamaContext> context_;
};

}  // namespace

std::unique_ptr<AnswerWriter> make_ollama_writer(ApiFormat api_format, CompletionHead head,
                                                 std::string_view request,
                                                 AnswerWriter::OnEvent on_event) {
  JsonReader reader(request, kOllamaAnswerLimits);
  return std::make_unique<OllamaWriter>(std::move(head), api_format, reader.root(),
                                        std::move(on_event));
}

}  // namespace murmur::openai
