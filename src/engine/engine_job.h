#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "answers/prompt/generation.h"
#include "api/backends/conversation_shape.h"
#include "api/backends/server_dialect.h"
#include "api/calls/calls.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "base/failure.h"
#include "base/ids.h"
#include "engine/engine.h"
#include "engine/prompt_fitting.h"
#include "engine/reading_pace.h"
#include "net/http_client.h"

namespace murmur::engine {

/// Reads the events that the engine streams for one job.
class EventReader {
 public:
  /// For a generation that the node composed, returns only text. For a plain one, passes the events
  /// on unchanged. The node itself requests events about the prefill, so passes these on only if
  /// the client requested them too.
  explicit EventReader(const prompt::Generation& generation);

  /// Returns the part of an event that is for the job's client, or nothing if there is none. `name`
  /// is the event's name, if it has one.
  [[nodiscard]] std::optional<prompt::Delta> read(std::string_view name, std::string_view data);

  [[nodiscard]] bool has_text() const { return tokens_ > 0; }
  /// Returns whether the server reported the number of tokens.
  [[nodiscard]] bool has_usage() const { return usage_.completion_tokens > 0; }
  /// Returns how the job ended. Requires that the stream has ended.
  [[nodiscard]] std::variant<prompt::GenerationEnd, Failure> end() const;

 private:
  [[nodiscard]] std::optional<prompt::Delta> read_chunk(std::string_view data);
  [[nodiscard]] std::optional<prompt::Delta> read_event(std::string_view name,
                                                        std::string_view data);
  template <class Event>
  [[nodiscard]] bool fails(const Result<Event>& event, std::string_view data);

  bool passes_events_ = false;
  bool passes_progress_ = false;
  bool is_plain_ = false;
  bool only_reads_ = false;
  openai::ApiFormat api_format_ = openai::ApiFormat::Chat;
  calls::ToolCallNumbers call_numbers_;
  std::optional<prompt::FinishReason> finish_;
  prompt::Usage usage_;
  Duration decode_time_{0};  // 0: not measured
  ReadingPace pace_;
  std::vector<std::string> read_with_;
  std::vector<prompt::Guessed> guessed_by_;
  std::uint32_t tokens_ = 0;
  std::optional<Failure> failure_;
};

/// Returns the same value for two generations that give an engine the same input. Sampling is
/// ignored, so a new seed does not make a new request.
[[nodiscard]] std::uint64_t fingerprint_of(const prompt::Generation& generation);

/// Returns whether the request may contain pictures or sounds. llama-server sends no
/// progress while it reads them.
[[nodiscard]] bool may_have_media(const prompt::Generation& generation);

/// Returns whether the engine only reads the prompt, for a later aggregation.
[[nodiscard]] bool only_reads(const prompt::Generation& generation);

/// Returns a refusal if the server would silently ignore a part of the prompt.
[[nodiscard]] std::optional<Failure> unsupported(const prompt::Generation& generation,
                                                 const ServerTraits& traits);

/// One running generation on an engine's server.
struct EngineJob {
  EngineJob(const boost::asio::any_io_executor& executor, JobId job_id,
            std::shared_ptr<const prompt::Generation> to_generate, net::HttpClient http)
      : id(job_id),
        generation(std::move(to_generate)),
        fingerprint(fingerprint_of(*generation)),
        has_media(may_have_media(*generation)),
        client(std::move(http)),
        pause(executor),
        reader(*generation) {}

  const JobId id;
  const std::shared_ptr<const prompt::Generation> generation;
  const std::uint64_t fingerprint;  // recognises it if it kills the engine again
  const bool has_media;
  net::HttpClient client;
  boost::asio::steady_timer pause;
  EventReader reader;
  std::unique_ptr<calls::Exchange> exchange;  // null without tools and schemas
  openai::ServerAdapter adapter;
  std::uint32_t choice = 0;             // index of the current answer
  std::uint32_t completion_tokens = 0;  // of the earlier answers
  std::string chat_body;                // as it was sent, if it may have to be shortened next time
  std::string answer;                   // to that
  bool proposals_cut = false;
  prompt::Truncated truncated;
  bool told_truncated = false;
  /// How often the server found the prompt too long although it fitted by estimate.
  std::uint32_t misjudged = 0;
  openai::Shape shape = openai::Shape::AsItIs;  ///< the form in which its conversation is sent

  bool asks_whole = false;   ///< the server refuses to stream this answer
  bool has_usual_effort = false;  ///< the server has refused the client's level of effort
  bool was_heard = false;    ///< a part of it has been passed on
  bool was_lost = false;     ///< the engine was lost during it, once
  bool starts_over = false;  ///< when the engine is back
  bool cancelled = false;
  bool ended = false;
};

/// Returns the client's own request, or null if the node composed the generation.
[[nodiscard]] const openai::PlainRequest* plain_of(const EngineJob& job);
[[nodiscard]] const prompt::ChatGeneration* chat_of(const EngineJob& job);
/// Returns how many answers to write, at most prompt::kChoicesMax. They are written one after the
/// other, because llama-server would use a slot for each at the same time, and the node gave it
/// only one.
[[nodiscard]] std::uint32_t choices_of(const EngineJob& job);
[[nodiscard]] bool is_chat(const EngineJob& job);
/// Returns whether the answer comes in one piece, never as a stream.
[[nodiscard]] bool is_whole(const prompt::Generation& generation);
/// Returns whether `words` appear anywhere in the client's request.
[[nodiscard]] bool mentions(const EngineJob& job, std::string_view words);
/// Returns whether the client prefers losing the oldest turns to an error.
[[nodiscard]] bool may_be_truncated(const EngineJob& job);
/// Returns the request that sends `body` in the server's dialect, and prepares the job's adapter
/// for the answer. Refuses a field that the server would ignore.
[[nodiscard]] Result<net::HttpRequest, Failure> generation_request(
    EngineJob& job, std::string body, const openai::ServerDialect& dialect);
/// Returns an answer that came in one piece, although a stream was requested, as that stream's only
/// chunk.
[[nodiscard]] std::optional<std::string> whole_answer(const EngineJob& job,
                                                      const net::HttpResponse& response);
/// Returns why the server refused the job. A client whose own request was sent also gets the
/// server's answer, unless that concerns the node: its key or its model.
[[nodiscard]] Failure refusal(const EngineJob& job, net::HttpResponse response);
/// Returns whether the server accepts the request but not as a stream, and was not yet asked
/// without one.
[[nodiscard]] bool refuses_stream(const EngineJob& job, const net::HttpResponse& response);
/// Returns whether the model's chat template may be the reason. If so, the conversation is sent in
/// another form next time. Every server words this error differently.
[[nodiscard]] bool may_take_another_shape(EngineJob& job, unsigned status, const Failure& failure);
/// Returns whether the prompt was too long because the tokens of its proposals, or of turns that
/// may be dropped, were underestimated. If so, it is cut shorter next time.
[[nodiscard]] bool may_be_cut_shorter(EngineJob& job, const Failure& failure, Counting counting);

/// The next event that the node expects from an engine.
enum class Awaited : std::uint8_t {
  Nothing,  ///< the engine has no job
  Event,    ///< a token, or progress in reading a prompt
  Whole,    ///< an answer in one piece, without any event before it
};

}  // namespace murmur::engine
