#include "api/json/json_writer.h"
#include "api/streams/answer_writer.h"

// Anthropic's documentation, "Streaming messages".
namespace murmur::openai {
namespace {

class MessagesWriter final : public AnswerWriter {
 public:
  using AnswerWriter::AnswerWriter;

  void fail(const ApiError& error) override { emit("error", to_messages_json(error)); }

 private:
  void begin() override {
    JsonWriter out = event("message_start");
    out.key("message").begin_object().member("id", "msg_" + head().id).member("type", "message");
    out.member("role", "assistant").member("model", head().model);
    out.key("content").begin_array().end_array();
    out.key("stop_reason").null().key("stop_sequence").null();
    write_usage(out, {});
    out.end_object();
    send("message_start", out);
  }

  void open(const Block& block) override {
    JsonWriter out = event("content_block_start");
    out.member("index", std::uint64_t{block.index}).key("content_block").begin_object();
    switch (block.kind) {
      case Kind::Notes:
        out.member("type", "thinking").member("thinking", "").member("signature", "");
        break;
      case Kind::Text: out.member("type", "text").member("text", ""); break;
      case Kind::Call:
        out.member("type", "tool_use").member("id", block.call_id).member("name", block.tool);
        out.key("input").begin_object().end_object();
        break;
    }
    out.end_object();
    send("content_block_start", out);
  }

  void grow(const Block& block, std::string_view piece) override {
    switch (block.kind) {
      case Kind::Notes: return send_delta(block, "thinking_delta", "thinking", piece);
      case Kind::Text: return send_delta(block, "text_delta", "text", piece);
      case Kind::Call: return send_delta(block, "input_json_delta", "partial_json", piece);
    }
  }

  void close(const Block& block) override {
    // Clients send the reasoning back with its signature, which no node checks.
    if (block.kind == Kind::Notes) { send_delta(block, "signature_delta", "signature", ""); }
    for (const NativeCitation& citation : block.citations) { send_citation(block, citation); }
    JsonWriter out = event("content_block_stop");
    out.member("index", std::uint64_t{block.index});
    send("content_block_stop", out);
  }

  void conclude(const End& end) override {
    const bool is_cut = end.finish == prompt::FinishReason::Length;
    const std::string_view done = has_calls() ? "tool_use" : "end_turn";
    JsonWriter out = event("message_delta");
    out.key("delta").begin_object().member("stop_reason", is_cut ? "max_tokens" : done);
    out.key("stop_sequence").null();
    write_murmur(out, end);
    out.end_object();
    write_usage(out, end.usage);
    send("message_delta", out);
    JsonWriter stop = event("message_stop");
    send("message_stop", stop);
  }

  void send_delta(const Block& block, std::string_view type, std::string_view name,
                  std::string_view piece) {
    JsonWriter out = event("content_block_delta");
    out.member("index", std::uint64_t{block.index});
    out.key("delta").begin_object().member("type", type).member(name, piece).end_object();
    send("content_block_delta", out);
  }

  void send_citation(const Block& block, const NativeCitation& citation) {
    JsonWriter out = event("content_block_delta");
    out.member("index", std::uint64_t{block.index});
    out.key("delta").begin_object().member("type", "citations_delta").key("citation");
    write_location(out, citation);
    send("content_block_delta", out.end_object());
  }

  static void write_usage(JsonWriter& out, const prompt::Usage& usage) {
    out.key("usage").begin_object().member("input_tokens", usage.prompt_tokens);
    out.member("cache_read_input_tokens", std::uint64_t{0});  // input_tokens includes them
    out.member("output_tokens", usage.completion_tokens).end_object();
  }

  static JsonWriter event(std::string_view type) {
    JsonWriter out;
    out.begin_object().member("type", type);
    return out;
  }

  void send(std::string_view name, JsonWriter& out) { emit(name, out.end_object().take()); }
};

}  // namespace

std::unique_ptr<AnswerWriter> make_messages_writer(CompletionHead head,
                                                   AnswerWriter::OnEvent on_event) {
  return std::make_unique<MessagesWriter>(std::move(head), std::move(on_event));
}

}  // namespace murmur::openai
