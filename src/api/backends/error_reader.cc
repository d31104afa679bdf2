#include "api/backends/error_reader.h"

#include <algorithm>
#include <utility>

#include "api/chat/overflow.h"
#include "api/json/sentence_json.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kMessageBytesMax = 500;
constexpr std::size_t kNameBytesMax = 100;

/// Returns the field's text, or an empty one: an error in an unexpected form is still an error.
std::string text_or_empty(const Field& field, std::size_t bytes_max) {
  return field.is_text() ? one_line(*field.text(), bytes_max) : "";
}

/// Returns a code that is an HTTP status, as in llama-server and vLLM.
unsigned status_in(const Field& code) {
  if (code.is_text()) { return 0; }
  const std::optional<std::uint64_t> status = code.whole_number(400, 599);
  return status ? static_cast<unsigned>(*status) : 0;
}

/// Returns the status of an error in a stream that names none. LM Studio reports an overflow so.
unsigned status_for(std::string_view message) {
  return message.find("context length") == std::string_view::npos ? 500 : 400;
}

/// Returns the error's message. llama-server's about a context that is too small does not say how
/// to enlarge it.
Sentence message_of(const Field& error) {
  const auto tokens = error["n_prompt_tokens"].whole_number(1, UINT32_MAX);
  const auto context = error["n_ctx"].whole_number(1, UINT32_MAX);
  if (tokens && context) { return to_message({*tokens, *context}); }
  const Sentence text = text_or_empty(error["message"], kMessageBytesMax);
  const Sentence coded = read_sentence(error["message_coded"]);  // from another node
  return coded == text ? coded : text;
}

}  // namespace

ApiError read_error(const Field& object, unsigned status) {
  Field error = object["error"];
  if (error.is_text()) {
    std::string message = text_or_empty(error, kMessageBytesMax);
    return {.status = status == 0 ? status_for(message) : status, .message = std::move(message)};
  }
  if (!error.exists()) { error = object; }
  const Field code = error["code"];
  if (status == 0) { status = status_in(code); }
  Sentence message = message_of(error);
  return {.status = status == 0 ? status_for(message) : status,
          .message = std::move(message),
          .type = text_or_empty(error["type"], kNameBytesMax),
          .param = text_or_empty(error["param"], kNameBytesMax),
          .code = text_or_empty(code, kNameBytesMax)};
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
  std::string line(utf8_prefix(text, bytes_max));
  const auto is_control = [](char byte) {
    return static_cast<unsigned char>(byte) < 0x20 || byte == 0x7f;
  };
  std::replace_if(line.begin(), line.end(), is_control, ' ');
  return line;
}

}  // namespace murmur::openai
