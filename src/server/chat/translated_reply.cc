#include <optional>
#include <utility>

#include "api/ollama/ollama.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/answer_writer.h"
#include "server/chat/reply.h"

namespace murmur::http {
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

}  // namespace murmur::http
