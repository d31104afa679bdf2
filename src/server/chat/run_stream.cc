#include <utility>

#include "api/documents/reading_json.h"
#include "api/streams/sse.h"
#include "server/chat/reply.h"

namespace murmur::http {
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
    formed_ = begun_ = true;
    const auto chunk = openai::engine_chunk(head_, *delta.event, delta.choice);
    if (chunk) { event(*chunk); }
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
