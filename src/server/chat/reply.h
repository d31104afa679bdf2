#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/attachments/reading_json.h"
#include "api/chat/chat_chunk.h"
#include "api/streams/sse.h"
#include "server/http/send.h"
#include "server/http/server_context.h"
#include "server/http/service.h"

namespace murmur::http {

/// How a stream looks to its client.
struct StreamForm {
  std::string_view content_type = kEventStream;
  std::string_view sign_of_life = openai::kSseComment;  ///< sent when there is nothing else to send
};

/// Converts the node's events for one request into the bytes for its client. The outbox must
/// outlive it.
class Reply : public ReplySink {
 public:
  void on_piece(const prompt::Delta& delta) final;
  /// Ends the answer. A failure gets its own HTTP status if nothing has been streamed, otherwise an
  /// error event, which OpenAI's clients raise as an exception; [DONE] does not follow.
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace = nullptr) final;

  void on_reading(const moa::ReadingNews& news) final;
  /// Ends the answer with an error about the request's files, before any run.
  void refuse(const openai::ApiError& error);
  /// Gives the citations for the APIs that have a form of their own. Call it before on_end().
  virtual void cite(std::vector<openai::NativeCitation> /*citations*/) {}
  /// Counts files that the model does not get, in addition to those that words replaced.
  void leave_out_attachments(std::uint32_t count) { truncated_.attachments += count; }

  /// Returns whether the node has ended the request, so that there is nothing to abandon.
  [[nodiscard]] bool ended() const { return ended_; }
  /// Returns why the answer has ended with an error, which may be after the node's success.
  [[nodiscard]] std::optional<FailureKind> failure() const { return failure_; }
  [[nodiscard]] const Sentence& cause() const { return cause_; }
  /// Returns the header lines that tell what is known so far about the answer.
  [[nodiscard]] std::string header_lines() const;
  /// Returns whether the answer is an event stream; if not, it comes in one piece.
  [[nodiscard]] virtual bool streams() const { return true; }
  [[nodiscard]] virtual StreamForm stream_form() const { return {}; }
  /// Returns when to call flush(). After a change it wakes the outbox.
  [[nodiscard]] virtual Clock::time_point flush_at() const { return Clock::time_point::max(); }
  /// Call it whenever a stream has been silent for Limits::sign_of_life. Many clients see only
  /// events, so every second call sends an empty one in place of StreamForm::sign_of_life.
  void show_life();
  /// Sends what was held back to form larger pieces.
  virtual void flush() {}

 protected:
  /// `api_format` is the client's; empty: the client is a peer.
  explicit Reply(Outbox& out, std::optional<openai::ApiFormat> api_format = openai::ApiFormat::Chat)
      : out_(out),
        client_format_(api_format) {}
  virtual void add(const prompt::Delta& delta) = 0;
  virtual void finish(const prompt::GenerationEnd& end, const moa::RunTrace* trace) = 0;
  virtual void fail(const Failure& failure);
  /// Notes the failure, and calls fail().
  void end_with(const Failure& failure);
  virtual void show_reading(const moa::ReadingProgress& /*progress*/) {}
  void send_filler() { out_.append(stream_form().sign_of_life); }
  virtual void send_empty_event() { send_filler(); }
  /// Returns the report for finish(); null if the answer is not about documents.
  [[nodiscard]] const moa::ReadingReport* reading() const {
    return reading_ ? &*reading_ : nullptr;
  }
  [[nodiscard]] const prompt::Truncated& truncated() const { return truncated_; }
  /// Returns a chunk or a whole completion with that report beside its trace.
  [[nodiscard]] std::string with_reading(std::string json, const moa::RunTrace* trace) const;
  void event(std::string_view json) { event("data: ", json, "\n\n"); }
  /// Streams an event. The first one after news of a truncated prompt tells the client of that.
  void event(std::string_view before, std::string_view json, std::string_view after);

  Outbox& out_;

 private:
  std::optional<openai::ApiFormat> client_format_;
  prompt::Truncated truncated_;
  prompt::Truncated told_;  // in an event
  std::optional<moa::ReadingReport> reading_;
  std::optional<FailureKind> failure_;
  Sentence cause_;  // of that failure
  bool is_event_due_ = false;
  bool ended_ = false;
};

/// Streams a run's answer: chunks, the trace in the last one, and proposals as they grow.
[[nodiscard]] std::unique_ptr<Reply> make_run_stream(Outbox& out, openai::CompletionHead head,
                                                     bool include_usage);

/// Streams a plain request's answer: the engine's events pass unchanged, except those that only the
/// node requested. The options say which events the client requested, too.
struct PlainStreamOptions {
  openai::ApiFormat api_format = openai::ApiFormat::Chat;
  bool usage = false;  ///< for ApiFormat::Chat; the other APIs always have it
  bool prefill_progress = false;
  bool tells_of_loading = false;     ///< the client is told that its model is being loaded
  openai::CompletionHead head = {};  ///< for the node's own chunks
  bool keeps_id = false;             ///< the client may need the engine's id to control thoughts
};
[[nodiscard]] std::unique_ptr<Reply> make_plain_stream(Outbox& out,
                                                       PlainStreamOptions stream_options);

/// Streams a proposal for a peer: few, large chunks with only the necessary fields, and a report at
/// the end. A thinking model's reasoning is only in a proposal that is the client's answer.
[[nodiscard]] std::unique_ptr<Reply> make_proposal_stream(Outbox& out, openai::CompletionHead head,
                                                          const wire::Propose& propose,
                                                          const Limits& limits);

/// Returns the answer of a run or a proposal as one JSON object.
[[nodiscard]] std::unique_ptr<Reply> make_whole(Outbox& out, openai::CompletionHead head,
                                                const Limits& limits);
/// Returns the answer to a plain request's `body` as one JSON value, with everything from the
/// engine's events.
[[nodiscard]] std::unique_ptr<Reply> make_plain_whole(Outbox& out, openai::ApiFormat api_format,
                                                      std::string_view body);

/// Sends `answer` once the job that loads a model has ended, or else an error in Ollama's form.
[[nodiscard]] std::unique_ptr<Reply> make_load_reply(Outbox& out, std::string answer);

/// Answers a request that was translated into a chat completion, in its original API:
/// ApiFormat::Messages, Responses, OllamaChat or OllamaPrompt. `request` is its valid body;
/// `head.id` has no prefix.
[[nodiscard]] std::unique_ptr<Reply> make_translated_reply(Outbox& out,
                                                           openai::ApiFormat api_format,
                                                           openai::CompletionHead head,
                                                           std::string_view request, bool streams,
                                                           const Limits& limits);

}  // namespace murmur::http
