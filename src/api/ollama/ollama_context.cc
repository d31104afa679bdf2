#include "api/ollama/ollama_context.h"

#include <cstdint>
#include <optional>

#include "api/chat/chat_translation.h"

namespace murmur::openai {
namespace {

/// The first number: "MRM1" in ASCII, which is larger than any model's tokens.
constexpr std::uint64_t kContextMark = 0x4D524D31;
/// Each further number holds three bytes of a JSON text, so it fits every client's integers.
constexpr std::size_t kBytesPerNumber = 3;
constexpr std::uint64_t kContextNumberMax = 0xFFFFFF;

std::optional<std::string> text_in_numbers(const std::vector<Field>& numbers) {
  if (numbers.front().if_number() != static_cast<double>(kContextMark)) { return std::nullopt; }
  std::string text;
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const std::uint64_t number = numbers[i].whole_number(0, kContextNumberMax).value_or(0);
    for (const unsigned shift : {16U, 8U, 0U}) { text += static_cast<char>(number >> shift); }
  }
  return text;
}

std::optional<OllamaContext> context_in_numbers(const std::vector<Field>& numbers) {
  const std::optional<std::string> text = text_in_numbers(numbers);
  if (!text) { return std::nullopt; }
  JsonReader reader(*text, kTranslationLimits);
  OllamaContext context{.system = std::string(reader.root()["system"].text().value_or(""))};
  for (const Field& turn : reader.root()["turns"].items(kEntriesMax)) {
    context.turns.emplace_back(turn.text().value_or(""));
  }
  if (reader.problem() || context.turns.size() % 2 != 0) { return std::nullopt; }
  return context;
}

}  // namespace

std::string to_json(const OllamaContext& context) {
  JsonWriter texts;
  texts.begin_object().member("system", context.system).key("turns").begin_array();
  for (std::string turn : context.turns) {
    std::erase(turn, '\0');  // a model may write one, but no request may contain it
    texts.value(turn);
  }
  std::string text = texts.end_array().end_object().take();
  while (text.size() % kBytesPerNumber != 0) { text += ' '; }

  JsonWriter numbers;
  numbers.begin_array().value(kContextMark);
  for (std::size_t at = 0; at < text.size(); at += kBytesPerNumber) {
    std::uint64_t number = 0;
    for (const char byte : std::string_view(text).substr(at, kBytesPerNumber)) {
      number = number << 8U | static_cast<unsigned char>(byte);
    }
    numbers.value(number);
  }
  return numbers.end_array().take();
}

OllamaContext read_ollama_context(const Field& body) {
  const std::vector<Field> numbers = body["context"].items(body["context"].size());
  std::optional<OllamaContext> context =
      numbers.empty() ? OllamaContext() : context_in_numbers(numbers);
  if (!context) {
    body["context"].complain(
        "must be the whole list from a node's answer: the tokens of another server mean nothing "
        "here; leave it out to begin a new conversation");
    return {};
  }
  if (body["system"].size() > 0) { context->system = body["system"].text().value_or(""); }
  return *std::move(context);
}

}  // namespace murmur::openai
