#include <algorithm>
#include <utility>

#include "api/attachments/reading_json.h"
#include "api/json/json_writer.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/sse.h"
#include "base/result.h"
#include "server/chat/engine_event.h"
#include "server/chat/reply.h"

namespace murmur::http {
namespace {

/// Returns an engine's first chunk for a client that has the role already, and would join both.
std::string without_role(std::string chunk) {
  const std::string_view role = text_after(chunk, "\"role\"");
  if (role != "assistant") { return chunk; }
  const auto quote = static_cast<std::size_t>(role.data() - chunk.data()) - 1;
  return chunk.replace(quote, role.size() + 2, "null");
}

class PlainStream final : public Reply {
 public:
  PlainStream(Outbox& out, PlainStreamOptions stream_options)
      : Reply(out, stream_options.api_format),
        options_(std::move(stream_options)) {}

  void add(const prompt::Delta& delta) override {
    MURMUR_ASSERT(delta.event != nullptr);  // a plain generation consists of events
    const std::string& json = *delta.event;
    if (!options_.prefill_progress && is_progress_event(json)) { return; }
    if (is_chat() && !options_.usage && is_usage_event(json)) { return; }
    const bool is_first = !std::exchange(has_begun_, true);
    if (is_first && is_message() && json.find("\"message_start\"") == json.npos) {
      pass_on("message_start", std::string(openai::kMessageStart));
    }
    if (is_first && !was_ahead_) { options_.head.id = text_after(json, "\"id\""); }
    if (!was_ahead_) { return pass_on(delta.event_name, json); }
    // Some clients drop a chunk whose id differs from the first one's.
    openai::MemberEdit edit;
    if (!options_.keeps_id) { edit.set("id", '"' + options_.head.id + '"'); }
    pass_on(delta.event_name, edit.apply(is_first ? without_role(json) : json));
  }

  void on_progress(const moa::Progress& it) override {
    if (options_.tells_of_loading) { event(openai::progress_chunk(options_.head, it)); }
  }

 private:
  void send_empty_event() override {
    if (!says_done()) { return send_filler(); }  // as llama-server does
    const bool is_first = !has_begun_ && !std::exchange(was_ahead_, true);
    const std::string chunk = is_first ? role_chunk(options_.head) : delta_chunk(options_.head, {});
    openai::MemberEdit as_text;
    as_text.set("object", R"("text_completion")");
    as_text.set("choices", R"([{"index":0,"text":"","logprobs":null,"finish_reason":null}])");
    event(is_chat() ? chunk : as_text.apply(chunk));
  }

  [[nodiscard]] bool is_message() const {
    return options_.api_format == openai::ApiFormat::Messages;
  }
  [[nodiscard]] bool is_chat() const { return options_.api_format == openai::ApiFormat::Chat; }

  /// Returns whether the stream ends with [DONE]; those of the other APIs do not.
  [[nodiscard]] bool says_done() const {
    return is_chat() || options_.api_format == openai::ApiFormat::Text;
  }

  void finish(const prompt::GenerationEnd&, const moa::RunTrace*) override {
    if (says_done()) { out_.append(openai::kSseDone); }
    out_.end();
  }

  /// Inside a stream, the engine's report of a failure is an event like the others.
  void fail(const Failure& failure) override {
    if (!out_.started()) {
      out_.end(engine_failure_response(failure, options_.api_format));
      return;
    }
    pass_on(is_message() ? "error" : "",
            engine_failure_response(failure, options_.api_format).body);
    out_.end();
  }

  void pass_on(std::string_view name, std::string json) {
    const std::string before = name.empty() ? "data: " : "event: " + std::string(name) + "\ndata: ";
    // Some engines pretty-print their JSON, but a line break would end the event's field. JSON
    // strings contain no line breaks, so a space means the same.
    std::ranges::replace(json, '\n', ' ');
    event(before, json, "\n\n");
  }

  PlainStreamOptions options_;
  bool has_begun_ = false;
  bool was_ahead_ = false;  // the node sent a chunk before the engine's first
};

}  // namespace

std::unique_ptr<Reply> make_plain_stream(Outbox& out, PlainStreamOptions stream_options) {
  return std::make_unique<PlainStream>(out, std::move(stream_options));
}

namespace {

class ProposalStream final : public Reply {
 public:
  ProposalStream(Outbox& out, openai::CompletionHead head, const wire::Propose& propose,
                 const Limits& limits)
      : Reply(out, std::nullopt),
        head_(std::move(head)),
        live_(propose.live),
        is_answer_(propose.is_answer),
        limits_(limits) {}

  void add(const prompt::Delta& delta) override {
    if (delta.event) {  // the origin's client requires a form (prompt::AnswerForm)
      const auto chunk = openai::engine_chunk(head_, *delta.event, delta.choice);
      if (chunk) { event(*chunk); }
      return;
    }
    if (delta.text.empty()) {
      if (is_answer_ || (live_ && delta.prefill)) { event(openai::delta_chunk(head_, delta)); }
      return;
    }
    if (held_.text.empty() && live_) {
      flush_at_ = Clock::now() + limits_.coalesce_time;
      out_.wake();
    }
    held_.text += delta.text;
    held_.tokens += delta.tokens;
    // Whoever watches gets the first words at once.
    const bool is_first = live_ && !std::exchange(begun_, true);
    if (is_first || held_.text.size() >= limits_.coalesce_bytes) { flush(); }
  }

  [[nodiscard]] Clock::time_point flush_at() const override { return flush_at_; }

  void flush() override {
    flush_at_ = Clock::time_point::max();
    if (held_.text.empty()) { return; }
    event(openai::delta_chunk(head_, held_));
    held_ = {};
  }

 private:
  void finish(const prompt::GenerationEnd& end, const moa::RunTrace*) override {
    flush();
    event(openai::report_chunk(head_, end));
    out_.append(openai::kSseDone);
    out_.end();
  }

  openai::CompletionHead head_;
  bool live_;
  bool is_answer_;
  bool begun_ = false;
  const Limits& limits_;
  prompt::Delta held_;
  Clock::time_point flush_at_ = Clock::time_point::max();
};

}  // namespace

std::unique_ptr<Reply> make_proposal_stream(Outbox& out, openai::CompletionHead head,
                                            const wire::Propose& propose, const Limits& limits) {
  return std::make_unique<ProposalStream>(out, std::move(head), propose, limits);
}

namespace {

class RunStream final : public Reply {
 public:
  RunStream(Outbox& out, openai::CompletionHead head, bool include_usage)
      : Reply(out),
        head_(std::move(head)),
        include_usage_(include_usage) {}

  void add(const prompt::Delta& delta) override {
    if (delta.event) { return pass_on(delta); }
    if (delta.text.empty() && delta.reasoning.empty()) { return; }
    begin();
    event(openai::delta_chunk(head_, delta));
  }

  void on_proposal_piece(const moa::ProposalPiece& piece) override {
    begin();
    event(openai::proposal_chunk(head_, piece));
  }

  void on_progress(const moa::Progress& progress) override {
    begin();
    event(openai::progress_chunk(head_, progress));
  }

 private:
  void send_empty_event() override {
    begin();
    event(openai::delta_chunk(head_, {}));
  }

  void show_reading(const moa::ReadingProgress& progress) override {
    begin();
    event(openai::news_chunk(head_, openai::murmur_json(progress)));
  }

  void finish(const prompt::GenerationEnd& end, const moa::RunTrace* trace) override {
    begin();
    if (!formed_) { event(with_reading(openai::finish_chunk(head_, end.finish, trace), trace)); }
    if (formed_ && reading() != nullptr) {
      event(openai::news_chunk(head_, openai::murmur_json(nullptr, reading())));
    }
    if (formed_ && trace != nullptr) { event(openai::trace_chunk(head_, *trace)); }
    if (include_usage_) { event(openai::usage_chunk(head_, end.usage)); }
    out_.append(openai::kSseDone);
    out_.end();
  }

  /// The engine's own events contain the role and the finish reason of each answer.
  void pass_on(const prompt::Delta& delta) {
    const auto chunk = openai::engine_chunk(head_, *delta.event, delta.choice);
    if (!chunk) { return; }
    event(begun_ && !formed_ ? without_role(*chunk) : *chunk);
    formed_ = begun_ = true;
  }

  /// The role is sent with the first chunk, not earlier, so that a request that fails at once gets
  /// a proper status.
  void begin() {
    if (std::exchange(begun_, true)) { return; }
    event(openai::role_chunk(head_));
  }

  openai::CompletionHead head_;
  bool include_usage_;
  bool begun_ = false;
  bool formed_ = false;  // the deltas are the engine's events (prompt::AnswerForm)
};

}  // namespace

std::unique_ptr<Reply> make_run_stream(Outbox& out, openai::CompletionHead head,
                                       bool include_usage) {
  return std::make_unique<RunStream>(out, std::move(head), include_usage);
}

}  // namespace murmur::http
