#include "server/chat/reply.h"

#include <optional>
#include <utility>

#include "api/attachments/reading_json.h"
#include "api/chat/overflow.h"
#include "api/chat/truncation.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/answer_writer.h"
#include "api/streams/stream_assembler.h"
#include "base/result.h"

namespace murmur::http {

void Reply::on_piece(const prompt::Delta& delta) {
  truncated_.add(delta.truncated);
  if (!delta.truncated.any() || delta.has_output()) { add(delta); }
}

void Reply::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                   const moa::RunTrace* trace) {
  ended_ = true;
  if (const auto* failure = std::get_if<Failure>(&end)) {
    end_with(client_format_ ? openai::in_words_of(*client_format_, *failure) : *failure);
    return;
  }
  const auto& done = std::get<prompt::GenerationEnd>(end);
  truncated_.add(done.truncated);
  finish(done, trace);
  std::optional<Response>& whole = out_.whole();
  if (truncated_.any() && whole && whole->status == 200) {
    whole->body = openai::with_truncated(whole->body, truncated_);
    whole->more_headers += header_lines();
  }
}

void Reply::on_reading(const moa::ReadingNews& news) {
  if (const auto* const progress = std::get_if<moa::ReadingProgress>(&news)) {
    show_reading(*progress);
  } else {
    reading_ = std::get<moa::ReadingReport>(news);
  }
}

void Reply::refuse(const openai::ApiError& error) {
  ended_ = true;
  if (out_.started()) { return end_with(openai::to_failure(error)); }
  out_.end(retry_if_busy(error_response(error, client_format_.value_or(openai::ApiFormat::Chat))));
}

void Reply::show_life() {
  if (!std::exchange(is_event_due_, !is_event_due_)) { return send_filler(); }
  if (client_format_ != openai::ApiFormat::Messages) { return send_empty_event(); }
  out_.append("event: ping\ndata: {\"type\":\"ping\"}\n\n");
}

std::string Reply::with_reading(std::string json, const moa::RunTrace* trace) const {
  if (!reading_) { return json; }
  return openai::MemberEdit().set("murmur", openai::murmur_json(trace, reading())).apply(json);
}

std::string Reply::header_lines() const {
  if (!truncated_.any()) { return {}; }
  return std::string(openai::kTruncatedHeader) + ": " + openai::to_header(truncated_) + "\r\n";
}

void Reply::event(std::string_view before, std::string_view json, std::string_view after) {
  is_event_due_ = false;
  if (told_ == truncated_) { return out_.append(before, json, after); }
  told_ = truncated_;
  out_.append(before, openai::with_truncated(json, truncated_), after);
}

void Reply::end_with(const Failure& failure) {
  failure_ = failure.kind;
  cause_ = failure.message;
  fail(failure);
}

void Reply::fail(const Failure& failure) {
  if (!out_.started()) {
    out_.end(failure_response(failure));
    return;
  }
  event(openai::to_json(openai::to_api_error(failure)));
  out_.end();
}

namespace {

/// Streams the events of another API than chat completions, or combines them into one answer.
class TranslatedReply final : public Reply {
 public:
  TranslatedReply(Outbox& out, openai::ApiFormat api_format, openai::CompletionHead head,
                  std::string_view request, bool streams, const Limits& limits)
      : Reply(out, api_format),
        api_format_(api_format),
        bytes_max_(limits.answer_bytes),
        writer_(openai::make_answer_writer(
            api_format, std::move(head), request,
            [this](std::string_view name, const std::string& json) { on_event(name, json); })) {
    if (!streams) { assembler_ = openai::make_assembler(api_format, request); }
  }

  [[nodiscard]] bool streams() const override { return assembler_ == nullptr; }
  /// White space before a line's JSON has no meaning.
  [[nodiscard]] StreamForm stream_form() const override {
    return openai::is_ollama(api_format_) ? StreamForm{"application/x-ndjson", " "} : StreamForm();
  }

  void add(const prompt::Delta& delta) override {
    if (writer_->bytes() <= bytes_max_) { writer_->add(delta); }
  }

  void cite(std::vector<openai::NativeCitation> citations) override {
    citations_ = std::move(citations);
  }

 private:
  void send_empty_event() override { writer_->show_life(); }

  void on_event(std::string_view name, const std::string& json) {
    if (assembler_) {
      const Result<void> added = assembler_->add(json);
      if (!added && !bad_event_) { bad_event_ = added.error(); }
      return;
    }
    if (openai::is_ollama(api_format_)) { return event("", json, "\n"); }
    event("event: " + std::string(name) + "\ndata: ", json, "\n\n");
  }

  void finish(const prompt::GenerationEnd& end, const moa::RunTrace* trace) override {
    if (writer_->bytes() > bytes_max_) {
      end_with({.kind = FailureKind::EngineFailed,
                .message = "the answer is longer than " + std::to_string(bytes_max_) + " bytes"});
      return;
    }
    writer_->end({.finish = end.finish,
                  .usage = end.usage,
                  .trace = trace,
                  .timings = end.timings,
                  .reading = reading(),
                  .citations = std::move(citations_)});
    if (streams()) {
      out_.end();
    } else if (bad_event_) {
      end_with({.kind = FailureKind::EngineFailed, .message = bad_event_->message});
    } else {
      out_.end({.body = assembler_->finish()});
    }
  }

  void fail(const Failure& failure) override {
    if (!out_.started()) {
      out_.end(failure_response(failure, api_format_));
      return;
    }
    writer_->fail(openai::to_api_error(failure));
    out_.end();
  }

  openai::ApiFormat api_format_;
  std::size_t bytes_max_;
  std::unique_ptr<openai::AnswerWriter> writer_;
  std::unique_ptr<openai::AnswerAssembler> assembler_;  // null: the client wants a stream
  std::vector<openai::NativeCitation> citations_;
  std::optional<Error> bad_event_;
};

}  // namespace

std::unique_ptr<Reply> make_translated_reply(Outbox& out, openai::ApiFormat api_format,
                                             openai::CompletionHead head, std::string_view request,
                                             bool streams, const Limits& limits) {
  return std::make_unique<TranslatedReply>(out, api_format, std::move(head), request, streams,
                                           limits);
}

namespace {

/// Collects the text of runs and proposals.
class Whole final : public Reply {
 public:
  Whole(Outbox& out, openai::CompletionHead head, const Limits& limits)
      : Reply(out),
        head_(std::move(head)),
        bytes_max_(limits.answer_bytes) {}

  [[nodiscard]] bool streams() const override { return false; }

  void add(const prompt::Delta& delta) override {
    if (delta.event) { return add_event(delta); }
    gathered_ += delta.text.size() + delta.reasoning.size();
    // This keeps the stored text bounded; on_end() reports it.
    if (gathered_ > bytes_max_) { return; }
    completion_.text += delta.text;
    completion_.reasoning += delta.reasoning;
  }

 private:
  void finish(const prompt::GenerationEnd& end, const moa::RunTrace* trace) override {
    if (gathered_ > bytes_max_) {
      end_with({.kind = FailureKind::EngineFailed,
                .message = "the answer is longer than " + std::to_string(bytes_max_) + " bytes"});
      return;
    }
    if (bad_event_) {
      end_with({.kind = FailureKind::EngineFailed, .message = bad_event_->message});
      return;
    }
    if (formed_) {
      (void)formed_->add(openai::usage_chunk(head_, end.usage));
      out_.end({.body = with_reading(formed_->finish(trace), trace)});
      return;
    }
    completion_.finish = end.finish;
    completion_.usage = end.usage;
    out_.end({.body = with_reading(openai::completion_json(head_, completion_, trace), trace)});
  }

  /// For an answer with a form of its own (prompt::AnswerForm).
  void add_event(const prompt::Delta& delta) {
    if (!formed_) { formed_.emplace(); }
    const auto chunk = openai::engine_chunk(head_, *delta.event, delta.choice);
    if (!chunk || bad_event_) { return; }
    const Result<void> added = formed_->add(*chunk);
    if (!added) { bad_event_ = added.error(); }
  }

  openai::CompletionHead head_;
  std::size_t bytes_max_;
  std::size_t gathered_ = 0;
  openai::Completion completion_;
  std::optional<openai::StreamAssembler> formed_;
  std::optional<Error> bad_event_;
};

/// Assembles the engine's events without losing any of their content.
class PlainWhole final : public Reply {
 public:
  PlainWhole(Outbox& out, openai::ApiFormat api_format, std::string_view body)
      : Reply(out, api_format),
        api_format_(api_format),
        assembler_(openai::make_assembler(api_format, body)) {}

  [[nodiscard]] bool streams() const override { return false; }

  void add(const prompt::Delta& delta) override {
    MURMUR_ASSERT(delta.event != nullptr);  // a plain generation consists of events
    if (bad_event_) { return; }
    const Result<void> added = assembler_->add(*delta.event);
    if (!added) { bad_event_ = added.error(); }
  }

 private:
  void finish(const prompt::GenerationEnd&, const moa::RunTrace*) override {
    if (bad_event_) {
      end_with({.kind = FailureKind::EngineFailed, .message = bad_event_->message});
    } else {
      out_.end({.body = assembler_->finish()});
    }
  }

  void fail(const Failure& failure) override {
    out_.end(engine_failure_response(failure, api_format_));
  }

  openai::ApiFormat api_format_;
  std::unique_ptr<openai::AnswerAssembler> assembler_;
  std::optional<Error> bad_event_;
};

class LoadReply final : public Reply {
 public:
  LoadReply(Outbox& out, std::string answer) : Reply(out), answer_(std::move(answer)) {}
  [[nodiscard]] bool streams() const override { return false; }

 private:
  void add(const prompt::Delta&) override {}
  void finish(const prompt::GenerationEnd&, const moa::RunTrace*) override {
    out_.end({.body = std::move(answer_)});
  }
  void fail(const Failure& failure) override {
    out_.end(failure_response(failure, openai::ApiFormat::OllamaChat));
  }

  std::string answer_;
};

}  // namespace

std::unique_ptr<Reply> make_load_reply(Outbox& out, std::string answer) {
  return std::make_unique<LoadReply>(out, std::move(answer));
}

std::unique_ptr<Reply> make_whole(Outbox& out, openai::CompletionHead head, const Limits& limits) {
  return std::make_unique<Whole>(out, std::move(head), limits);
}

std::unique_ptr<Reply> make_plain_whole(Outbox& out, openai::ApiFormat api_format,
                                        std::string_view body) {
  return std::make_unique<PlainWhole>(out, api_format, body);
}

}  // namespace murmur::http
