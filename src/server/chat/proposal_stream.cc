#include <utility>

#include "api/streams/sse.h"
#include "server/chat/reply.h"

namespace murmur::http {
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

}  // namespace murmur::http
