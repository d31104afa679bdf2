#include "engine/event_reader.h"

#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "api/backends/engine_event.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "base/say.h"
#include "engine/engine_job.h"

namespace murmur::engine {

EventReader::EventReader(const prompt::Generation& generation) {
  const openai::PlainRequest* const plain = openai::plain_request_of(generation);
  const auto* const chat = std::get_if<prompt::ChatGeneration>(&generation);
  passes_events_ = plain != nullptr || chat->form != nullptr;
  is_plain_ = plain != nullptr;
  only_reads_ = only_reads(generation);
  passes_progress_ = plain != nullptr && plain->body.find("return_progress") != std::string::npos;
  if (plain != nullptr) { api_format_ = plain->api_format; }
}

std::optional<prompt::Delta> EventReader::read(std::string_view name, std::string_view data) {
  // With several prompts, llama-server sends "null" when the next one begins.
  if (data == "[DONE]" || data == "null") { return std::nullopt; }
  return api_format_ == openai::ApiFormat::Chat ? read_chunk(data) : read_event(name, data);
}

/// If the client's own request was sent to the engine, the client gets the engine's error
/// unchanged.
void EventReader::fail(const openai::ApiError& error, std::string_view data) {
  failure_ = openai::to_failure(error);
  if (!is_plain_) { return; }
  failure_->said = std::make_shared<const openai::EngineReply>(
      openai::EngineReply{error.status, std::string(data)});
}

std::optional<prompt::Delta> EventReader::read_event(std::string_view name, std::string_view data) {
  const auto event = openai::parse_engine_event(api_format_, name, data);
  if (!event) {
    failure_ = {FailureKind::EngineFailed,
                "the engine sent an invalid event: " + event.error().message};
    return std::nullopt;
  }
  if (event->error) {
    fail(*event->error, data);
    return std::nullopt;
  }
  if (event->finish) { finish_ = event->finish; }
  decode_time_ = event->decode_time.value_or(decode_time_);
  // With several answers, each one reports its own usage.
  usage_.prompt_tokens += event->prompt_tokens.value_or(0);
  usage_.completion_tokens += event->completion_tokens.value_or(0);

  prompt::Delta delta;
  delta.tokens = event->has_text ? 1 : 0;
  tokens_ += delta.tokens;
  if (event->prefill_progress && !passes_progress_) { return std::nullopt; }
  delta.event = std::make_shared<const std::string>(data);
  delta.event_name = name;
  return delta;
}

std::optional<prompt::Delta> EventReader::read_chunk(std::string_view data) {
  auto chunk = openai::parse_chunk(data);
  if (!chunk) {
    failure_ = {FailureKind::EngineFailed,
                "the engine sent an invalid event: " + chunk.error().message};
    return std::nullopt;
  }
  if (chunk->error) {
    fail(*chunk->error, data);
    return std::nullopt;
  }
  if (chunk->finish) { finish_ = chunk->finish; }
  if (chunk->usage) { usage_ = *chunk->usage; }
  decode_time_ = chunk->decode_time.value_or(decode_time_);

  if (chunk->prefill && !is_plain_) { return prompt::Delta{.prefill = chunk->prefill}; }
  if (chunk->prefill && !passes_progress_) { return std::nullopt; }
  if (only_reads_) {
    return std::nullopt;
  }  // llama-server samples one token even if asked for none

  prompt::Delta delta{std::move(chunk->text), std::move(chunk->reasoning)};
  // One event is one token, unless the text ends inside a character or may begin a stop string.
  delta.tokens = delta.text.empty() && delta.reasoning.empty() ? 0 : 1;
  tokens_ += delta.tokens;
  if (passes_events_) {
    delta.event = std::make_shared<const std::string>(call_numbers_.apply(data));
    delta.odds = std::move(chunk->odds);
    return delta;
  }
  if (delta.tokens == 0) { return std::nullopt; }
  return delta;
}

std::variant<prompt::GenerationEnd, Failure> EventReader::end() const {
  if (failure_) { return *failure_; }
  if (!finish_) { return Failure{FailureKind::EngineFailed, say("engine_broke_off")}; }
  prompt::Usage usage = usage_;
  if (usage.completion_tokens == 0) { usage.completion_tokens = tokens_; }
  if (only_reads_) { usage.completion_tokens = 0; }
  return prompt::GenerationEnd{
      .finish = *finish_, .usage = usage, .timings = {.decode_time = decode_time_}};
}

}  // namespace murmur::engine
