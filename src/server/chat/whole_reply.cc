#include <optional>
#include <utility>

#include "api/streams/answer_assembler.h"
#include "api/streams/stream_assembler.h"
#include "base/assert.h"
#include "server/chat/reply.h"

namespace murmur::http {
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
    if (gathered_ > bytes_max_) {
      too_long_ = true;  // keeps the stored text bounded; on_end() reports it
      return;
    }
    completion_.text += delta.text;
    completion_.reasoning += delta.reasoning;
  }

 private:
  void finish(const prompt::GenerationEnd& end, const moa::RunTrace* trace) override {
    if (too_long_) {
      fail({.kind = FailureKind::EngineFailed,
            .message = "the answer is longer than " + std::to_string(bytes_max_) + " bytes"});
      return;
    }
    if (bad_event_) {
      fail({.kind = FailureKind::EngineFailed, .message = bad_event_->message});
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
  bool too_long_ = false;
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
      fail({.kind = FailureKind::EngineFailed, .message = bad_event_->message});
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

}  // namespace

std::unique_ptr<Reply> make_whole(Outbox& out, openai::CompletionHead head, const Limits& limits) {
  return std::make_unique<Whole>(out, std::move(head), limits);
}

std::unique_ptr<Reply> make_plain_whole(Outbox& out, openai::ApiFormat api_format,
                                        std::string_view body) {
  return std::make_unique<PlainWhole>(out, api_format, body);
}

}  // namespace murmur::http
