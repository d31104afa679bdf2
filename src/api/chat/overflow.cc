#include "api/chat/overflow.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "base/numbers.h"
#include "base/say.h"

namespace murmur::openai {
namespace {

/// The middle of to_message().
constexpr std::string_view kBetweenCounts = " tokens, but the model's context holds ";

/// Returns the number at the start of a text, or 0.
std::uint64_t leading_count(std::string_view text) { return number_or<std::uint64_t>(text, 0); }

std::string openai_words(const std::optional<Overflow>& overflow) {
  if (!overflow) { return "This model's maximum context length is exceeded."; }
  return "This model's maximum context length is " + std::to_string(overflow->context_tokens) +
         " tokens. However, your messages resulted in " + std::to_string(overflow->prompt_tokens) +
         " tokens. Please reduce the length of the messages.";
}

/// Returns nothing for llama.cpp's own routes.
std::optional<std::string> overflow_words(ApiFormat api_format,
                                          const std::optional<Overflow>& overflow) {
  if (is_ollama(api_format)) { return "the input length exceeds the context length"; }
  if (api_format == ApiFormat::Messages) {
    if (!overflow) { return "prompt is too long"; }
    return "prompt is too long: " + std::to_string(overflow->prompt_tokens) + " tokens > " +
           std::to_string(overflow->context_tokens) + " maximum";
  }
  if (api_format == ApiFormat::Responses) {  // LiteLLM knows only the words of chat completions
    return "Your input exceeds the context window of this model. " + openai_words(overflow);
  }
  if (api_format == ApiFormat::Chat || api_format == ApiFormat::Text) {
    return openai_words(overflow);
  }
  return std::nullopt;
}

/// Returns an engine's error with `words` before its own message, or null if it has another form.
std::shared_ptr<const EngineReply> reworded(const EngineReply& said, const std::string& words) {
  JsonReader reader(said.body, {});
  const Field error = reader.root()["error"];
  if (!error.is_object()) { return nullptr; }
  const std::string own(error["message"].text().value_or(""));
  JsonWriter message;
  message.value(own.empty() ? words : words + " (" + own + ")");
  const std::string edited = MemberEdit().set("message", message.take()).apply(error.json());
  return std::make_shared<const EngineReply>(
      EngineReply{said.status, MemberEdit().set("error", edited).apply(said.body)});
}

}  // namespace

Sentence to_message(const Overflow& overflow) {
  return say("context_exceeded", overflow.prompt_tokens, overflow.context_tokens);
}

std::optional<Overflow> overflow_in(std::string_view message) {
  std::optional<Overflow> largest;
  for (std::size_t at = message.find(kBetweenCounts); at != std::string_view::npos;
       at = message.find(kBetweenCounts, at + 1)) {
    const std::string_view before = message.substr(0, at);
    const Overflow found{leading_count(before.substr(before.rfind(' ') + 1)),
                         leading_count(message.substr(at + kBetweenCounts.size()))};
    if (found.prompt_tokens == 0 || found.context_tokens == 0) { continue; }
    if (!largest || found.context_tokens > largest->context_tokens) { largest = found; }
  }
  return largest;
}

Failure in_words_of(ApiFormat api_format, Failure failure) {
  if (failure.kind != FailureKind::ContextExceeded) { return failure; }
  const auto words = overflow_words(api_format, overflow_in(failure.message));
  if (!words) { return failure; }
  failure.message = say("in_api_words", *words, failure.message);
  if (failure.said) { failure.said = reworded(*failure.said, *words); }
  return failure;
}

}  // namespace murmur::openai
