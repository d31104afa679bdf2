#include "engine/engine_job.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "api/backends/engine_event.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/chat_request.h"
#include "api/chat/truncation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/hash.h"
#include "base/say.h"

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

/// Returns whether the event is invalid or an error, and notes that. If the client's own request
/// was sent to the engine, the client gets the engine's error unchanged.
template <class Event>
bool EventReader::fails(const Result<Event>& event, std::string_view data) {
  if (!event) {
    failure_ = {FailureKind::EngineFailed,
                "the engine sent an invalid event: " + event.error().message};
    return true;
  }
  if (!event->error) { return false; }
  failure_ = openai::to_failure(*event->error);
  if (is_plain_) {
    failure_->said = std::make_shared<const openai::EngineReply>(
        openai::EngineReply{event->error->status, std::string(data)});
  }
  return true;
}

std::optional<prompt::Delta> EventReader::read_event(std::string_view name, std::string_view data) {
  const auto event = openai::parse_engine_event(api_format_, name, data);
  if (fails(event, data)) { return std::nullopt; }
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
  if (fails(chunk, data)) { return std::nullopt; }
  if (!chunk->read_with.empty()) {
    read_with_ = std::move(chunk->read_with);
    return std::nullopt;
  }
  if (!chunk->guessed_by.empty()) {
    guessed_by_ = std::move(chunk->guessed_by);
    return std::nullopt;
  }
  if (chunk->finish) { finish_ = chunk->finish; }
  if (chunk->usage) { usage_ = *chunk->usage; }
  decode_time_ = chunk->decode_time.value_or(decode_time_);

  if (auto& it = chunk->prefill) {
    it->seconds_left = pace_.seconds_left(it->processed, it->total, chunk->prefill_s);
  }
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
  return prompt::GenerationEnd{.finish = *finish_,
                               .usage = usage,
                               .timings = {.decode_time = decode_time_},
                               .read_with = read_with_,
                               .guessed_by = guessed_by_};
}

namespace {

/// Checks the whole body, because a client will parse it.
bool is_json_object(const std::string& body) { return !openai::JsonReader(body, {}).problem(); }

}  // namespace

bool may_be_truncated(const EngineJob& job) {
  if (const prompt::ChatGeneration* const chat = chat_of(job)) { return chat->sampling.truncates; }
  return is_chat(job) && openai::allows_truncation(plain_of(job)->body);
}

std::uint64_t fingerprint_of(const prompt::Generation& generation) {
  TraceHash hash;
  if (const auto* plain = openai::plain_request_of(generation)) {
    hash.add(plain->path);
    hash.add(openai::MemberEdit().remove("seed").apply(plain->body));
    return hash.value();
  }
  const auto& chat = std::get<prompt::ChatGeneration>(generation);
  for (const prompt::Message& message : *chat.prompt.conversation) {
    hash.add(message.content);
    hash.add(message.fields);
    for (const std::string& picture : message.pictures) { hash.add(picture); }
  }
  if (chat.prompt.proposals) {
    for (const std::string& text : *chat.prompt.proposals) { hash.add(text); }
  }
  hash.add(chat.sampling.template_fields);
  if (chat.form) { hash.add(chat.form->fields); }
  return hash.value();
}

bool only_reads(const prompt::Generation& generation) {
  const auto* const chat = std::get_if<prompt::ChatGeneration>(&generation);
  return chat != nullptr && chat->prompt.use == prompt::ProposalUse::ReadAhead;
}

std::optional<Failure> unsupported(const prompt::Generation& generation,
                                   const ServerTraits& traits) {
  const openai::PlainRequest* const plain = openai::plain_request_of(generation);
  const bool is_text = plain != nullptr && plain->api_format == openai::ApiFormat::Text;
  if (!is_text || traits.kind != "llama-server") { return std::nullopt; }
  openai::JsonReader reader(plain->body, {});
  if (reader.root()["echo"].boolean().value_or(false)) {
    return Failure{FailureKind::BadRequest, "echo: llama.cpp cannot return or score the prompt"};
  }
  if (reader.root()["suffix"].size() == 0) { return std::nullopt; }
  return Failure{FailureKind::BadRequest,
                 "suffix: llama.cpp fills a gap only at /infill and /api/generate"};
}

bool may_have_media(const prompt::Generation& generation) {
  const auto* const plain = openai::plain_request_of(generation);
  if (plain == nullptr) {
    return prompt::has_pictures(*std::get<prompt::ChatGeneration>(generation).prompt.conversation);
  }
  const auto has = [&](std::string_view word) {
    return plain->body.find(word) != std::string::npos;
  };
  return has("\"image") || has("\"input_audio");
}

const openai::PlainRequest* plain_of(const EngineJob& job) {
  return openai::plain_request_of(*job.generation);
}

const prompt::ChatGeneration* chat_of(const EngineJob& job) {
  return std::get_if<prompt::ChatGeneration>(job.generation.get());
}

std::uint32_t choices_of(const EngineJob& job) {
  const prompt::ChatGeneration* const chat = chat_of(job);
  return chat != nullptr && chat->form && !only_reads(*job.generation) ? chat->form->choices : 1;
}

bool is_chat(const EngineJob& job) {
  const openai::PlainRequest* const plain = plain_of(job);
  return plain == nullptr || plain->api_format == openai::ApiFormat::Chat;
}

bool is_whole(const prompt::Generation& generation) {
  const openai::PlainRequest* const plain = openai::plain_request_of(generation);
  return plain != nullptr && plain->api_format == openai::ApiFormat::Whole;
}

bool mentions(const EngineJob& job, std::string_view words) {
  const auto has_them = [words](const std::string& text) { return text.find(words) != text.npos; };
  if (const auto* plain = plain_of(job)) { return has_them(plain->body); }
  const prompt::ChatGeneration& chat = *chat_of(job);
  const auto& proposals = chat.prompt.proposals;
  return std::ranges::any_of(*chat.prompt.conversation, has_them, &prompt::Message::content) ||
         (proposals && std::ranges::any_of(*proposals, has_them)) ||
         (chat.form && has_them(chat.form->fields));
}

Result<net::HttpRequest, Failure> generation_request(EngineJob& job, std::string body,
                                                     const openai::ServerDialect& dialect) {
  openai::PlainRequest request{std::move(body)};
  if (const openai::PlainRequest* const plain = plain_of(job)) {
    request.api_format = plain->api_format;
    request.path = plain->path;
    request.needs_thoughts = plain->needs_thoughts;
    request.keep_alive = plain->keep_alive;
  }
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const openai::ServerAdapter::Stamp stamp{std::to_string(now.count()), now / 1s};
  auto adapted = job.adapter.adapt(std::move(request), dialect, stamp);
  if (!adapted) { return adapted.error(); }
  return net::HttpRequest{
      .method = "POST", .target = std::move(adapted->path), .body = std::move(adapted->body)};
}

std::optional<std::string> whole_answer(const EngineJob& job, const net::HttpResponse& response) {
  if (response.status != 200 || response.body.empty() || !is_chat(job)) { return std::nullopt; }
  return openai::chunk_of_completion(response.body);
}

Failure refusal(const EngineJob& job, net::HttpResponse response) {
  const unsigned status = response.status;
  Failure failure = openai::to_failure(status, response.body, response.retry_after);
  if (status == 401 || status == 403) {
    return {FailureKind::EngineFailed, say("engine_rejects_key")};
  }
  if (plain_of(job) != nullptr && status >= 400 && is_json_object(response.body)) {
    failure.said = std::make_shared<const openai::EngineReply>(
        openai::EngineReply{status, std::move(response.body)});
  } else if (plain_of(job) == nullptr && status == 404) {
    failure.kind = FailureKind::EngineFailed;  // the node chose the model, not its client
  } else if (status == 200) {
    failure = {FailureKind::EngineFailed,
               "the engine's server answered without a stream: " + failure.message};
  }
  return failure;
}

bool refuses_stream(const EngineJob& job, const net::HttpResponse& response) {
  const bool may_be = is_chat(job) && !job.asks_whole && response.status >= 400 &&
                      response.status != 404 && response.status < 502;
  const auto says = [&](std::string_view word) {
    return response.body.find(word) != std::string::npos;
  };
  return may_be && (says("stream") || says("Stream"));
}

bool may_take_another_shape(EngineJob& job, unsigned status, const Failure& failure) {
  const bool is_about_request = status == 400 || status == 422 || status == 500;
  if (!is_chat(job) || !is_about_request || failure.kind == FailureKind::ContextExceeded) {
    return false;
  }
  const openai::PlainRequest* const plain = plain_of(job);
  const auto next = openai::next_shape(
      plain != nullptr ? plain->body
                       : openai::counting_body(*chat_of(job)->prompt.conversation, nullptr),
      job.shape);
  job.shape = next.value_or(job.shape);
  return next.has_value();
}

bool may_be_cut_shorter(EngineJob& job, const Failure& failure, Counting counting) {
  const prompt::ChatGeneration* const chat = chat_of(job);
  if (failure.kind != FailureKind::ContextExceeded ||
      job.misjudged + 1 >= TokenCounter::kBytesPerToken) {
    return false;
  }
  const bool has_estimated_proposals = chat != nullptr && chat->prompt.proposals &&
                                       !chat->prompt.proposals->empty() &&
                                       counting == Counting::Estimate;
  if (!has_estimated_proposals && !may_be_truncated(job)) { return false; }
  ++job.misjudged;
  return true;
}

}  // namespace murmur::engine
