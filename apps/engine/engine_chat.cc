#include <chat-peg-parser.h>
#include <chat.h>
#include <json.h>
#include <llama.h>
#include <murmur_server.h>
#include <server-common.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "api/backends/conversation_shape.h"
#include "base/text.h"
#include "call_grammar.h"
#include "chat_manners.h"
#include "engine/control_names.h"
#include "hooks.h"
#include "pictures.h"

// Adapts conversations before llama.cpp's server renders them, on every route that has one, and the
// model's answers.

namespace murmur {
namespace {

/// The texts that a model's tokenizer reads as control tokens, such as "<|im_end|>". In a template
/// they separate messages. In a message they must be ordinary words, or its author could end the
/// message and begin another one in somebody else's name.
class ControlTokens {
 public:
  explicit ControlTokens(const llama_vocab* vocab);

  /// Marks each such text in `text` as ordinary words, with a character that has no other meaning.
  /// If `text` already contains that character, it is replaced.
  [[nodiscard]] std::string marked(std::string_view text) const;
  [[nodiscard]] static bool has_marks(std::string_view text);
  /// Tokenizes a rendered template: marked texts become the tokens of their words. Without marks,
  /// returns the same tokens as llama.cpp.
  [[nodiscard]] std::vector<llama_token> tokenize(std::string_view text, bool add_special) const;

 private:
  struct Found {
    llama_token token = LLAMA_TOKEN_NULL;
    std::size_t size = 0;  ///< in bytes; 0: not found
  };
  /// Returns the longest one at the start of `text`.
  [[nodiscard]] Found at_start_of(std::string_view text) const;
  void add_words(std::string words, bool add_special, std::vector<llama_token>& tokens) const;

  const llama_vocab* vocab_;
  std::string first_bytes_;
  std::map<std::size_t, std::unordered_map<std::string, llama_token>, std::greater<>> by_size_;
};

/// U+FDD0, which Unicode reserves for use within a program.
constexpr std::string_view kMark = "\xef\xb7\x90";
/// U+FFFD, the replacement character.
constexpr std::string_view kReplacement = "\xef\xbf\xbd";

ControlTokens::ControlTokens(const llama_vocab* vocab) : vocab_(vocab) {
  for (llama_token token = 0; token < llama_vocab_n_tokens(vocab); ++token) {
    const int kind = llama_vocab_get_attr(vocab, token);
    const std::string text = llama_vocab_get_text(vocab, token);
    if ((kind & (LLAMA_TOKEN_ATTR_CONTROL | LLAMA_TOKEN_ATTR_UNKNOWN)) == 0 || text.empty()) {
      continue;
    }
    by_size_[text.size()].emplace(text, token);
    if (first_bytes_.find(text[0]) == std::string::npos) { first_bytes_ += text[0]; }
  }
}

ControlTokens::Found ControlTokens::at_start_of(std::string_view text) const {
  if (text.empty() || first_bytes_.find(text[0]) == std::string::npos) { return {}; }
  for (const auto& [size, tokens] : by_size_) {
    if (size > text.size()) { continue; }
    const auto found = tokens.find(std::string(text.substr(0, size)));
    if (found != tokens.end()) { return {found->second, size}; }
  }
  return {};
}

std::string ControlTokens::marked(std::string_view text) const {
  std::string out;
  while (!text.empty()) {
    if (text.starts_with(kMark)) {  // a mark in the original text could hide or undo one of ours
      out += kReplacement;
      text.remove_prefix(kMark.size());
      continue;
    }
    const std::size_t size = at_start_of(text).size;
    if (size > 0) { out += kMark; }
    const std::size_t taken = size > 0 ? size : 1;
    out += text.substr(0, taken);
    text.remove_prefix(taken);
  }
  return out;
}

bool ControlTokens::has_marks(std::string_view text) {
  return text.find(kMark) != std::string_view::npos;
}

void ControlTokens::add_words(std::string words, bool add_special,
                              std::vector<llama_token>& tokens) const {
  const std::size_t before = tokens.size();
  tokens.resize(before + words.size() + 2);
  const int added =
      llama_tokenize(vocab_, words.data(), static_cast<int>(words.size()), tokens.data() + before,
                     static_cast<int>(words.size()) + 2, add_special,
                     /*parse_special=*/false);
  tokens.resize(before + static_cast<std::size_t>(added > 0 ? added : 0));
}

std::vector<llama_token> ControlTokens::tokenize(std::string_view text, bool add_special) const {
  std::vector<llama_token> tokens;
  std::string words;
  const auto end_words = [&] {
    if (!words.empty() || add_special) { add_words(std::exchange(words, {}), add_special, tokens); }
    add_special = false;
  };
  while (!text.empty()) {
    const bool is_marked = text.starts_with(kMark);
    if (is_marked) { text.remove_prefix(kMark.size()); }
    const Found found = at_start_of(text);
    if (found.size > 0 && !is_marked) {
      end_words();
      tokens.push_back(found.token);
    } else {
      words += text.substr(0, found.size > 0 ? found.size : !text.empty());
    }
    text.remove_prefix(found.size > 0 ? found.size : !text.empty());
  }
  end_words();
  return tokens;
}

// The parts of a conversation that a model can read. `messages` are as in OpenAI's chat
// completions.

/// The kinds of input that a model supports besides text.
struct Media {
  bool images = false;
  bool audio = false;
  bool video = false;
};

std::string role_of(const common_json& message) {
  const auto role = message.at("role").get<std::string>();
  return role == "developer" ? "system" : role;
}

/// Returns null for an assistant message without content.
common_json content_of(const common_json& message) {
  const bool is_silent = role_of(message) == "assistant" && !message.contains("content");
  return is_silent ? common_json() : message.at("content");
}

bool is_taken(const std::string& type, const Media& taken) {
  if (type == "text") { return true; }
  if (type == "image_url") { return taken.images; }
  if (type == "input_audio") { return taken.audio; }
  return (type == "input_video" || type == "video_url") && taken.video;
}

std::string in_words(const common_json& part, const std::string& type) {
  if (type == "refusal") { return part.value("refusal", ""); }
  if (type == "image_url") { return "(a picture that cannot be shown here)"; }
  return "(an attachment that cannot be shown here)";
}

common_json as_parts(const common_json& content) {
  if (content.is_array()) { return content; }
  common_json parts = common_json::array();
  if (content.is_string()) { parts.push_back({{"type", "text"}, {"text", content}}); }
  return parts;
}

/// Advances `at` past each of the content's texts; returns false if one is missing.
bool skip_texts(std::string_view prompt, std::size_t& at, const common_json& content) {
  for (const common_json& part : as_parts(content)) {
    const std::string text = part.value("text", "");
    const std::string_view words = trimmed(text);
    at = prompt.find(words, at);
    if (at == std::string_view::npos) { return false; }
    at += words.size();
  }
  return true;
}

/// Replaces each part that the model does not support by a few words, so that a conversation can
/// continue after another model was shown a picture. Leaves the newest user message unchanged,
/// because it asks about its content.
void replace_old_media(common_json& messages, const Media& taken) {
  std::size_t newest = messages.size();
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (role_of(messages.at(i)) == "user") { newest = i; }
  }
  for (std::size_t i = 0; i < messages.size(); ++i) {
    common_json& message = messages.at(i);
    if (i == newest || !message.contains("content") || !message.at("content").is_array()) {
      continue;
    }
    for (common_json& part : message.at("content")) {
      const std::string type = part.value("type", "");
      if (!is_taken(type, taken)) {
        part = common_json{{"type", "text"}, {"text", in_words(part, type)}};
      }
    }
  }
}

/// Refuses the media that are left, if the model cannot take them.
void check_media(const common_json& messages, const Media& taken) {
  for (const common_json& message : messages) {
    if (!message.contains("content") || !message.at("content").is_array()) { continue; }
    for (const common_json& part : message.at("content")) {
      const std::string type = part.value("type", "");
      if (type == "image_url" && !taken.images) {
        throw std::invalid_argument(
            "image input is not supported by this device's model; ask the model murmur while a "
            "device runs one that sees, such as qwen3.5-2b");
      }
    }
  }
}

/// Returns calls in the form that the model is told to use, or else as with_untagged_calls() reads.
std::string calls_as_text(const common_json& calls, const ChatManners& manners) {
  const bool is_list = !manners.call_start.empty() && manners.call_end.empty();
  std::string text;
  for (const common_json& call : calls) {
    const common_json& function = call.at("function");
    const common_json& arguments = function.at("arguments");
    std::string one = R"({"name": )" + function.at("name").dump() + R"(, "arguments": )" +
                      (arguments.is_string() ? arguments.get<std::string>() : arguments.dump()) +
                      "}";
    if (!manners.call_end.empty()) {
      one = manners.call_start + "\n" + one + "\n" + manners.call_end;
    }
    text += (text.empty() ? "" : is_list ? ", " : "\n") + one;
  }
  return is_list ? manners.call_start + "[" + text + "]" : text;
}

bool has_calls(const common_json& message) {
  return message.contains("tool_calls") && message.at("tool_calls").is_array() &&
         !message.at("tool_calls").empty();
}

/// Moves the assistant's tool calls into its texts, for a template that would drop them. Returns
/// whether there were any.
bool write_calls_as_text(common_json& messages, const ChatManners& manners) {
  bool has_any = false;
  for (common_json& message : messages) {
    if (!has_calls(message)) { continue; }
    std::string text;
    for (const common_json& part : as_parts(content_of(message))) {
      text += part.value("text", "");
    }
    message["content"] =
        text + (text.empty() ? "" : "\n") + calls_as_text(message.at("tool_calls"), manners);
    message.erase("tool_calls");
    has_any = true;
  }
  return has_any;
}

/// Gives the calls ids of nine letters and digits: some templates refuse all others.
common_json with_short_call_ids(common_json messages) {
  constexpr std::size_t kFirstNumber = 10'000;
  std::map<std::string, std::size_t> numbers;
  const auto shorten = [&](common_json& id) {
    const auto known = numbers.emplace(id.dump(), kFirstNumber + numbers.size()).first;
    id = "call" + std::to_string(known->second);
  };
  for (common_json& message : messages) {
    if (role_of(message) == "tool") { shorten(message["tool_call_id"]); }
    if (!has_calls(message)) { continue; }
    for (common_json& call : message.at("tool_calls")) { shorten(call["id"]); }
  }
  return messages;
}

/// Returns whether `prompt` contains all texts of the system and the users, and the tools' results
/// unless the template has its own form for them, each in their order. Templates silently drop what
/// they do not expect.
bool has_all_texts(std::string_view prompt, const common_json& messages, bool knows_tools) {
  std::map<std::string, std::size_t> after{{"system", 0}, {"user", 0}};
  if (!knows_tools) { after["tool"] = 0; }
  for (const common_json& message : messages) {
    const auto at = after.find(role_of(message));
    if (at != after.end() && !skip_texts(prompt, at->second, content_of(message))) { return false; }
  }
  return true;
}

using Builder = common_chat_peg_builder;

/// The node kills an engine that is silent for too long, so a longer text is not held back.
constexpr std::size_t kTextBytesMax = 2'000;

/// Returns a parser for a call like {"name": "read", "arguments": {}} and the separators around it.
/// Several may be in an array or a Markdown block.
common_peg_arena build_calls_parser(const std::vector<std::string>& tools) {
  return build_chat_peg_parser([&](Builder& p) {
    auto names = p.choice();
    for (const std::string& tool : tools) { names |= p.tool_name(p.literal(tool)) + "\""; }
    const auto name = p.json_member("name", "\"" + names);
    const auto value = p.tool_args(p.json_object() | p.json_string()) | "null";
    const auto args = p.json_member("arguments", value) | p.json_member("parameters", value);
    const auto label =
        p.json_member("type", p.literal("\"function\"")) | p.json_member("id", p.json_string());
    const auto open = p.literal("{") << p.zero_or_more(label << ("," + p.space()));
    const auto close = p.zero_or_more((p.space() + ",") << label) << "}";
    const auto both = (name << "," << args) | (args << "," << name);
    const auto call = p.tool(open + ((both + (close | (p.space() + p.end()))) | (name + close)));
    // Some models double the braces, or write OpenAI's form.
    const auto one = call | (open + (p.json_member("function", call) | call) + close);
    const auto gap = p.space() + p.optional(p.literal(",") | ";") + p.space();
    const auto calls = one + p.zero_or_more(gap + one);
    const auto list = "[" << calls << "]";
    const auto block = (p.literal("```json") | "```") << (list | calls) << "```";
    return gap + (block | list | one) + ((gap + p.end()) | p.space());
  });
}

/// Returns the names of the tools that the parser of an answer knows.
std::vector<std::string> tool_names(const common_peg_arena& parser) {
  std::vector<std::string> names;
  for (std::size_t id = 0; id < parser.size(); ++id) {
    const auto* const tag = std::get_if<common_peg_tag_parser>(&parser.get(id));
    if (tag == nullptr || tag->tag != Builder::TOOL_NAME) { continue; }
    const auto* const name = std::get_if<common_peg_literal_parser>(&parser.get(tag->child));
    if (name != nullptr) { names.push_back(name->literal); }
  }
  return names;
}

/// Moves the calls at the start of `text` to `calls`. Returns whether there are any, or may be once
/// more has come; then it takes all of the text.
bool take_calls(std::string_view& text, bool is_partial, const common_peg_arena& parser,
                std::vector<common_chat_tool_call>& calls) {
  common_peg_parse_context context(std::string(text.substr(0, kTextBytesMax)));
  if (is_partial && text.size() < kTextBytesMax) { context.flags = COMMON_PEG_PARSE_FLAG_LENIENT; }
  const common_peg_parse_result parsed = parser.parse(context);
  if (parsed.need_more_input()) { text = {}; }
  if (!parsed.success()) { return !parsed.fail(); }
  std::vector<common_chat_tool_call> found;
  context.ast.visit(parsed, [&](const common_peg_ast_node& node) {
    if (node.tag == Builder::TOOL) { found.emplace_back().arguments = "{}"; }
    if (node.tag == Builder::TOOL_NAME) { found.back().name = node.text; }
    if (node.tag != Builder::TOOL_ARGS) { return; }
    const auto json = common_json::parse_no_throw(std::string(node.text));
    found.back().arguments = json.is_string() ? json.get<std::string>() : std::string(node.text);
  });
  for (const common_chat_tool_call& call : found) {
    if (!common_json::parse_no_throw(call.arguments).is_object()) { return false; }
  }
  calls.insert(calls.end(), found.begin(), found.end());
  text.remove_prefix(parsed.end);
  return true;
}

/// Finds calls that are plain JSON in the text of `answer`, after the first `given` bytes. Unless
/// they may be anywhere, they must be the whole text: small models often leave out the tags. While
/// more may come (`is_partial`), holds back a text that may still become calls.
common_chat_msg with_untagged_calls(common_chat_msg answer, std::size_t given, bool is_partial,
                                    bool may_be_anywhere, const std::vector<std::string>& tools) {
  // A template that closes the thoughts itself may leave a line break.
  const bool may_be_whole = trimmed(std::string_view(answer.content).substr(0, given)).empty() &&
                            answer.tool_calls.empty() && answer.content.size() <= kTextBytesMax;
  if (tools.empty() || !(may_be_anywhere || may_be_whole)) { return answer; }
  const common_peg_arena parser = build_calls_parser(tools);
  std::string text = answer.content.substr(0, given);
  std::string_view rest = std::string_view(answer.content).substr(text.size());
  std::vector<common_chat_tool_call> calls = answer.tool_calls;
  int depth = 0;  // within other JSON or code, a call is only quoted
  for (bool follows_text = false; !rest.empty();) {
    const bool may_begin = !follows_text || (depth == 0 && std::strchr("{[`", rest[0]) != nullptr);
    follows_text = !may_begin || !take_calls(rest, is_partial, parser, calls);
    if (!follows_text) { continue; }
    if (!may_be_anywhere) { return answer; }
    if (rest[0] == '{' || rest[0] == '[') { ++depth; }
    if ((rest[0] == '}' || rest[0] == ']') && depth > 0) { --depth; }
    text += rest[0];
    rest.remove_prefix(1);
  }
  answer.content = std::move(text);
  if (may_be_anywhere || !is_partial) { answer.tool_calls = std::move(calls); }
  return answer;
}

using hooks::Files;

/// A server has one model. After a sleep, it loads it again at another address.
std::shared_ptr<const ControlTokens> control_tokens_of(const llama_vocab* vocab) {
  static std::mutex mutex;
  static const llama_vocab* known = nullptr;
  static std::shared_ptr<const ControlTokens> tokens;
  const std::lock_guard lock(mutex);
  if (std::exchange(known, vocab) != vocab) { tokens = std::make_shared<ControlTokens>(vocab); }
  return tokens;
}

template <class Change>
void change_texts(common_json& value, const Change& change) {
  if (value.is_string()) {
    const auto text = value.get<std::string>();
    const std::string changed = change(text);
    if (changed != text) { value = changed; }
  } else if (value.is_array() || value.is_object()) {
    for (common_json& part : value) { change_texts(part, change); }
  }
}

/// Makes the marks between turns ordinary words within all messages.
void disarm_marks(common_json& messages, const llama_vocab* vocab, const ChatManners& manners) {
  if (!manners.plain_marks.empty()) {
    const auto safe = engine::ControlNames(manners.plain_marks)
                          .broken_up_request(R"({"messages":)" + messages.dump() + "}");
    if (!safe) { throw std::invalid_argument(safe.error().message.text()); }
    messages = common_json::parse(*safe).at("messages");
  }
  if (vocab == nullptr) { return; }
  const std::shared_ptr<const ControlTokens> tokens = control_tokens_of(vocab);
  change_texts(messages, [&](const std::string& text) { return tokens->marked(text); });
}

/// Returns for each of the conversation's media whether the client asks for low detail.
std::vector<bool> low_details(const common_json& messages) {
  std::vector<bool> are_low;
  for (const common_json& message : messages) {
    if (!message.contains("content") || !message.at("content").is_array()) { continue; }
    for (const common_json& part : message.at("content")) {
      const std::string type = part.value("type", "");
      if (type == "text") { continue; }
      are_low.push_back(part.contains(type) && part.at(type).contains("detail") &&
                        part.at(type).at("detail") == "low");
    }
  }
  return are_low;
}

/// Renders the conversation as it is. If the template fails or drops a text, uses the first shape
/// that the template supports.
class Rendering {
 public:
  Rendering(const llama_vocab* vocab, common_json& body, const server_chat_params& options,
            Files& files, common_chat_session& session)
      : vocab_(vocab),
        body_(body),
        options_(options),
        files_(files),
        session_(session),
        messages_(body.at("messages")),
        knows_tools_(common_chat_templates_get_caps(options.tmpls.get())
                         .value("supports_tool_calls", false)) {}

  common_json render() {
    common_json rendered;
    if (try_with(messages_, rendered)) { return rendered; }
    const common_json renamed = with_short_call_ids(messages_);
    if (renamed != messages_ && try_with(renamed, rendered)) { return rendered; }
    for (const openai::Shape shape : openai::kFittingShapes) {
      const auto shaped = openai::messages_in_shape(renamed.dump(), shape);
      if (shaped && try_with(common_json::parse(*shaped), rendered)) { return rendered; }
    }
    // An error that no shape has cured is the real one, and may not be the template's.
    if (!incomplete_ && last_error_) { std::rethrow_exception(last_error_); }
    return render_with(incomplete_ ? *incomplete_ : messages_);
  }

 private:
  common_json render_with(const common_json& messages) {
    files_.clear();
    body_["messages"] = messages;
    return oaicompat_chat_params_parse(vocab_, body_, options_, files_, session_);
  }

  bool try_with(const common_json& messages, common_json& rendered) {
    if (messages.empty()) { return false; }
    try {
      rendered = render_with(messages);
      if (!knows_tools_) {
        common_json told = messages;
        const bool has_any = write_calls_as_text(told, *manners_of(options_.tmpls.get()));
        if (has_any) { rendered = render_with(told); }
      }
    } catch (const std::exception&) {
      last_error_ = std::current_exception();
      return false;
    }
    if (has_all_texts(rendered.value("prompt", ""), messages, knows_tools_)) { return true; }
    if (!incomplete_) { incomplete_ = messages; }
    return false;
  }

  const llama_vocab* vocab_;
  common_json& body_;
  const server_chat_params& options_;
  Files& files_;
  common_chat_session& session_;
  const common_json messages_;
  const bool knows_tools_;
  std::optional<common_json> incomplete_;  // rendered, but a text is missing
  std::exception_ptr last_error_;
};

common_json render_chat(const llama_vocab* vocab, common_json& body,
                        const server_chat_params& options, Files& files,
                        common_chat_session& session) {
  if (body.contains(kCallWishes)) {
    body["chat_template_kwargs"][kCallWishes] = common_json(body.at(kCallWishes));
  }
  // llama.cpp would allow several calls only if the template can write several.
  if (!body.contains("parallel_tool_calls") || body.at("parallel_tool_calls").is_null()) {
    body["parallel_tool_calls"] = true;
  }
  if (!body.contains("messages") || !body.at("messages").is_array()) {
    return oaicompat_chat_params_parse(vocab, body, options, files, session);
  }
  common_json& messages = body.at("messages");
  const Media taken{options.allow_image, options.allow_audio, options.allow_video};
  replace_old_media(messages, taken);
  check_media(messages, taken);
  disarm_marks(messages, vocab, *manners_of(options.tmpls.get()));
  const std::vector<bool> are_low = low_details(messages);
  common_json rendered = Rendering(vocab, body, options, files, session).render();
  for (std::size_t i = 0; i < files.size(); ++i) {
    prepare_picture(files[i], i < are_low.size() && are_low[i] ? Detail::Low : Detail::Full);
  }
  return rendered;
}

/// How far the template's parser gets in a text. Places are bytes of that text.
struct Parse {
  bool is_whole = false;  ///< it takes all of the text, which may end anywhere
  std::size_t end = 0;    ///< where it stops otherwise
  std::size_t calls_start = std::string::npos;     ///< with their tags
  std::size_t arguments_end = 0;                   ///< of the last call
  common_chat_msg answer = {.role = "assistant"};  ///< empty unless `is_whole`
};

Parse parse_of(const common_chat_input& text, bool is_partial,
               const common_chat_parser_params& format) {
  common_chat_input all = text;
  all.prepend(format.generation_prompt);
  const std::size_t skipped = format.generation_prompt.size();
  common_peg_parse_context context(all.text, all.tokens, COMMON_PEG_PARSE_FLAG_LENIENT);
  if (!is_partial) { context.flags |= COMMON_PEG_PARSE_FLAG_COMPLETE; }
  const common_peg_parse_result result = format.parser.parse(context);
  Parse parse{.end = std::max(result.end, skipped) - skipped};
  context.ast.visit(result, [&](const common_peg_ast_node& node) {
    // Gemma's rule "scan-to-toolcall" skips a stray end of thoughts, and any text after it.
    if (node.rule.find("tool") != std::string::npos && trimmed(node.text) != "<channel|>") {
      parse.calls_start = std::min(parse.calls_start, std::max(node.start, skipped) - skipped);
    } else if (node.tag.starts_with(Builder::TOOL_ARG) || node.tag == Builder::TOOL_CLOSE) {
      parse.arguments_end = std::max(parse.arguments_end + skipped, node.end) - skipped;
    }
  });
  // Some parsers stop without an error, rightly so before the token that ends a turn.
  const std::string_view rest = std::string_view(text.text).substr(parse.end);
  const bool is_end = rest.empty() || (rest.starts_with("<|") && rest.find('>') >= rest.size() - 1);
  const bool has_no_calls = parse.calls_start == std::string::npos;
  parse.is_whole = result.need_more_input() || (result.success() && (is_end || has_no_calls));
  if (parse.is_whole) { parse.answer = common_chat_parse(text, is_partial, format); }
  // A stream cannot take a call back, so a name alone does not count yet.
  std::erase_if(parse.answer.tool_calls, [](const auto& it) { return it.arguments.size() < 2; });
  return parse;
}

/// Parses the longest beginning of a text that has the template's form.
Parse readable_part(const common_chat_input& text, const common_chat_parser_params& format) {
  std::size_t readable = 0;
  for (std::size_t unreadable = text.size(); unreadable - readable > 1;) {
    const std::size_t middle = readable + (unreadable - readable) / 2;
    (parse_of(text.substr(0, middle), true, format).is_whole ? readable : unreadable) = middle;
  }
  return parse_of(text.substr(0, readable), true, format);
}

/// Returns whether the text is one mark, an empty list, and at most the token that ends a turn.
bool is_empty_list(std::string_view text) {
  const std::size_t open = text.rfind('[');
  if (open == std::string_view::npos || text.find('{') != std::string_view::npos) { return false; }
  const std::string_view rest = trimmed(text.substr(open + 1));
  return rest == "]" || rest.starts_with("]<");
}

/// Returns the thoughts and calls that have the template's form, and all the rest as text.
common_chat_msg read_answer(const common_chat_input& text, bool is_partial, bool has_no_tags,
                            const common_chat_parser_params& format) {
  const Parse all = parse_of(text, is_partial, format);
  const Parse part = all.is_whole ? all : readable_part(text, format);
  const std::vector<common_chat_tool_call>& calls = part.answer.tool_calls;
  // with_untagged_calls() knows more forms of plain JSON, but cannot hold a long call back.
  const auto is_long = [](const auto& it) { return it.arguments.size() > kTextBytesMax / 2; };
  const bool has_calls = has_no_tags ? std::ranges::any_of(calls, is_long) : !calls.empty();
  const bool has_begun = part.calls_start < text.size() && (has_no_tags || !is_partial);
  if (all.is_whole && (has_calls || !has_begun)) { return all.answer; }
  // An empty list of calls says nothing. The node then asks for words.
  if (calls.empty() && !has_no_tags && part.calls_start < text.size() &&
      is_empty_list(std::string_view(text.text).substr(part.calls_start))) {
    return parse_of(text.substr(0, part.calls_start), false, format).answer;
  }
  if (!has_calls || part.arguments_end == 0 || part.calls_start >= text.size()) {
    const std::size_t rest = part.calls_start < text.size() ? part.calls_start : all.end;
    common_chat_msg answer = parse_of(text.substr(0, rest), false, format).answer;
    answer.content += common_chat_parse(text.substr(rest), is_partial, {}).content;  // as UTF-8
    return answer;
  }
  // The text goes on after the calls, so it is read again without them.
  common_chat_input others = text.substr(0, part.calls_start);
  others.append(text.substr(std::max(part.arguments_end, all.end)));
  common_chat_msg answer = read_answer(others, is_partial, has_no_tags, format);
  answer.tool_calls.insert(answer.tool_calls.begin(), calls.begin(), calls.end());
  return answer;
}

/// Without this, llama.cpp's server drops an answer or its end if it cannot parse that, and returns
/// tool calls without tags as text. As a text grows, its result must only grow, for streams.
common_chat_msg parse_answer(const common_chat_input& text, bool is_partial,
                             const common_chat_parser_params& format) {
  if (format.parser.empty()) { return common_chat_parse(text, is_partial, format); }
  // The client already has the beginning of an answer that is continued.
  const std::size_t given = parse_of({}, true, format).answer.content.size();
  // Llama 3's own calls have no tags, so any brace may begin one.
  const bool has_no_tags = parse_of(common_chat_input("{"), true, format).calls_start == 0;
  return with_untagged_calls(read_answer(text, is_partial, has_no_tags, format), given, is_partial,
                             has_no_tags, tool_names(format.parser));
}

void check_download() {
  if (may_fetch_pictures()) { return; }
  throw std::invalid_argument("a node fetches nothing; send the bytes in base64");
}

int32_t tokenize_marked(const llama_vocab* vocab, const char* text, int32_t size,
                        llama_token* tokens, int32_t tokens_max, bool add_special,
                        bool parse_special) {
  const std::string_view whole(text, static_cast<std::size_t>(size));
  if (!parse_special || !ControlTokens::has_marks(whole)) {
    return llama_tokenize(vocab, text, size, tokens, tokens_max, add_special, parse_special);
  }
  const auto found = control_tokens_of(vocab)->tokenize(whole, add_special);
  const auto count = static_cast<int32_t>(found.size());
  if (count > tokens_max) { return -count; }
  std::memcpy(tokens, found.data(), found.size() * sizeof(llama_token));
  return count;
}

}  // namespace

void install_chat_hooks() {
  hooks::check_download.set(check_download);
  hooks::render_chat.set(render_chat);
  hooks::tokenize.set(tokenize_marked);
  hooks::parse_answer.set(parse_answer);
}

}  // namespace murmur
