// Adapts conversations before llama.cpp's server renders them, on every route that has one, and the
// model's answers.
#include <murmur_hooks.h>
#include <server-common.h>

#include <atomic>
#include <cstring>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "api/backends/conversation_shape.h"
#include "control_tokens.h"
#include "conversation_fit.h"
#include "hooks.h"
#include "schema_patterns.h"
#include "untagged_calls.h"

namespace murmur {
namespace {

using Files = std::vector<raw_buffer>;

/// From the model whose template renders the conversations; null before one is loaded.
std::atomic<const llama_vocab*> chat_vocab = nullptr;

/// The control tokens of each vocabulary that was used since the model was last loaded.
class KnownTokens {
 public:
  std::shared_ptr<const ControlTokens> of(const llama_vocab* vocab) {
    const std::lock_guard lock(mutex_);
    std::shared_ptr<const ControlTokens>& tokens = known_[vocab];
    if (!tokens) { tokens = std::make_shared<const ControlTokens>(vocab); }
    return tokens;
  }

  void forget() {
    const std::lock_guard lock(mutex_);
    known_.clear();
  }

 private:
  std::mutex mutex_;
  std::map<const llama_vocab*, std::shared_ptr<const ControlTokens>> known_;
};

KnownTokens& known_tokens() {
  static KnownTokens known;
  return known;
}

void mark_texts(common_json& value, const ControlTokens& tokens) {
  if (value.is_string()) {
    const auto text = value.get<std::string>();
    const std::string marked = tokens.marked(text);
    if (marked != text) { value = marked; }
  } else if (value.is_array() || value.is_object()) {
    for (common_json& part : value) { mark_texts(part, tokens); }
  }
}

/// Renders the conversation as it is. If the template fails or drops a text, uses the first shape
/// that the template supports.
class Rendering {
 public:
  Rendering(common_json& body, const server_chat_params& options, Files& files)
      : body_(body),
        options_(options),
        files_(files),
        messages_(body.at("messages")),
        knows_tools_(common_chat_templates_get_caps(options.tmpls.get())["supports_tool_calls"]) {}

  common_json render() {
    common_json rendered;
    if (try_with(messages_, rendered)) { return rendered; }
    for (const openai::Shape shape : openai::kFittingShapes) {
      const auto shaped = openai::messages_in_shape(messages_.dump(), shape);
      if (shaped && try_with(common_json::parse(*shaped), rendered)) { return rendered; }
    }
    return render_with(incomplete_ ? *incomplete_ : messages_);  // or fails like the first attempt
  }

 private:
  common_json render_with(const common_json& messages) {
    files_.clear();
    body_["messages"] = messages;
    return oaicompat_chat_params_parse(body_, options_, files_);
  }

  bool try_with(const common_json& messages, common_json& rendered) {
    if (messages.empty()) { return false; }
    try {
      rendered = render_with(messages);
    } catch (const std::exception&) { return false; }
    if (has_all_texts(rendered.value("prompt", ""), messages, knows_tools_)) { return true; }
    if (!incomplete_) { incomplete_ = messages; }
    return false;
  }

  common_json& body_;
  const server_chat_params& options_;
  Files& files_;
  const common_json messages_;
  const bool knows_tools_;
  std::optional<common_json> incomplete_;  // rendered, but a text is missing
};

common_json render_chat(common_json& body, const server_chat_params& options, Files& files) {
  for (const char* const name : {"response_format", "json_schema", "tools"}) {
    if (body.contains(name)) { write_out_classes(body.at(name)); }
  }
  if (!body.contains("messages") || !body.at("messages").is_array()) {
    return oaicompat_chat_params_parse(body, options, files);
  }
  common_json& messages = body.at("messages");
  replace_old_media(messages, {options.allow_image, options.allow_audio, options.allow_video});
  if (const llama_vocab* const vocab = chat_vocab) {
    mark_texts(messages, *known_tokens().of(vocab));
  }
  return Rendering(body, options, files).render();
}

/// Returns nothing if the text does not have the form that the template defines.
std::optional<common_chat_msg> read(const std::string& text,
                                    const common_chat_parser_params& format) {
  try {
    return common_chat_parse(text, false, format);
  } catch (const std::runtime_error&) { return std::nullopt; }
}

/// Returns the length of the part that can be parsed.
std::size_t readable_bytes(const std::string& text, const common_chat_parser_params& format) {
  std::size_t readable = 0;
  for (std::size_t unreadable = text.size(); unreadable - readable > 1;) {
    const std::size_t middle = readable + (unreadable - readable) / 2;
    (read(text.substr(0, middle), format) ? readable : unreadable) = middle;
  }
  const auto is_inside = [&](std::size_t at) {  // inside a character
    return (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U;
  };
  while (readable > 0 && is_inside(readable)) { --readable; }
  return readable;
}

/// Parses an answer that does not have the template's form: returns the part that can be parsed,
/// and the rest as text. An incomplete tool call cannot be recovered.
std::optional<common_chat_msg> read_with_rest(const std::string& text,
                                              const common_chat_parser_params& format) {
  const std::size_t readable = readable_bytes(text, format);
  auto answer = read(text.substr(0, readable), format);
  if (!answer) { answer.emplace().role = "assistant"; }
  if (!answer->tool_calls.empty()) { return std::nullopt; }
  const std::size_t said = answer->content.empty() ? text.npos : text.rfind(answer->content);
  const std::size_t rest = said == text.npos ? readable : said + answer->content.size();
  answer->content += text.substr(rest);
  return answer;
}

/// Without this, llama.cpp's server drops a whole answer if it cannot parse the end, and returns
/// tool calls without tags as text.
common_chat_msg parse_answer(const std::string& text, bool is_partial,
                          const common_chat_parser_params& format) {
  try {
    return with_untagged_calls(common_chat_parse(text, is_partial, format), is_partial, format);
  } catch (const std::runtime_error&) {
    if (is_partial) { return {}; }  // more may come, and the end is then parsed again
    if (auto answer = read_with_rest(text, format)) { return *std::move(answer); }
    throw;
  }
}

/// A server that sleeps frees its model, and loads it again at another address.
void note_chat_model(const llama_model* model) {
  if (model == nullptr) { return; }
  known_tokens().forget();
  chat_vocab = llama_model_get_vocab(model);
}

int32_t tokenize_marked(const llama_vocab* vocab, const char* text, int32_t size,
                              llama_token* tokens, int32_t tokens_max, bool add_special,
                              bool parse_special) {
  const std::string_view whole(text, static_cast<std::size_t>(size));
  if (!parse_special || !ControlTokens::has_marks(whole)) {
    return llama_tokenize(vocab, text, size, tokens, tokens_max, add_special, parse_special);
  }
  const auto found = known_tokens().of(vocab)->tokenize(whole, add_special);
  const auto count = static_cast<int32_t>(found.size());
  if (count > tokens_max) { return -count; }
  std::memcpy(tokens, found.data(), found.size() * sizeof(llama_token));
  return count;
}

}  // namespace


void install_chat_hooks() {
  hooks::note_chat_model.set(note_chat_model);
  hooks::render_chat.set(render_chat);
  hooks::tokenize.set(tokenize_marked);
  hooks::parse_answer.set(parse_answer);
}

}  // namespace murmur
