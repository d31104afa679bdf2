#include "models/convert/chat_tokenizer.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace murmur::models {
namespace {

using openai::Field;

constexpr std::string_view kTokenizerSettingsFile = "tokenizer_config.json";

/// The tokens by their numbers. A model may have more rows than its tokenizer has tokens.
struct ChatTokens {
  explicit ChatTokens(std::size_t count) : kinds(count, kUnusedToken) {
    for (std::size_t i = 0; i < count; ++i) { texts.push_back("[PAD" + std::to_string(i) + "]"); }
  }

  void set(const Field& id, std::string_view text, std::int32_t kind) {
    if (const auto number = id.whole_number(0, texts.size() - 1)) {
      texts[*number] = text;
      if (kinds[*number] != kUnknownToken) { kinds[*number] = kind; }
    }
  }

  std::vector<std::string> texts;
  std::vector<std::int32_t> kinds;
};

/// Reads the fields of a message of Protocol Buffers, until it ends or is damaged.
class ProtoFields {
 public:
  explicit ProtoFields(std::string_view message) : rest_(message) {}

  /// Returns the next field's number and its bytes.
  std::optional<std::pair<std::uint64_t, std::string_view>> next() {
    const std::uint64_t tag = take_varint();
    const std::string_view value = rest_;
    const std::uint64_t size = tag % 8 == kFourBytes ? 4 : take_varint();
    if (tag == 0 || value.empty()) { return std::nullopt; }
    if (tag % 8 == kVarint) { return {{tag / 8, value.substr(0, value.size() - rest_.size())}}; }
    if (size > rest_.size()) { return std::nullopt; }
    return {{tag / 8, std::exchange(rest_, rest_.substr(size)).substr(0, size)}};
  }

 private:
  static constexpr std::uint64_t kVarint = 0;
  static constexpr std::uint64_t kFourBytes = 5;

  std::uint64_t take_varint() {
    std::uint64_t number = 0;
    for (unsigned shift = 0; !rest_.empty() && shift < 64; shift += 7) {
      const auto byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      number |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) { break; }
    }
    return number;
  }

  std::string_view rest_;
};

/// Returns the two parts with a space between them.
std::string text_of_merge(const Field& merge) {
  std::string both;
  for (const Field& part : merge.is_list() ? merge.items(2) : std::vector{merge}) {
    both.append(both.empty() ? "" : " ").append(part.text().value_or(""));
  }
  return both;
}

/// Takes the pieces from tokenizer.json. SentencePiece joins the pair whose result has the best
/// score first, so the order of the merges gives the scores.
Result<std::vector<float>> pieces_from_merges(const Field& model, ChatTokens& tokens) {
  const Field vocabulary = model["vocab"];
  const std::vector<Field> merges = model["merges"].items(model["merges"].size());
  if (model["type"].text() != "BPE" || merges.empty()) {
    return Error{"it has no tokenizer.model"};
  }
  for (const std::string_view text : vocabulary.keys()) {
    const bool is_byte = text.size() == 6 && text.starts_with("<0x") && text.ends_with('>');
    const std::int32_t kind = is_byte ? kByteToken : kNormalToken;
    tokens.set(vocabulary[text], text, text == model["unk_token"].text() ? kUnknownToken : kind);
  }
  std::vector<float> scores(tokens.texts.size(), -1e9F);
  for (std::size_t rank = merges.size(); rank-- > 0;) {
    std::string joined = text_of_merge(merges[rank]);
    std::erase(joined, ' ');
    if (const auto id = vocabulary[joined].whole_number(0, scores.size() - 1)) {
      scores[*id] = -static_cast<float>(rank);
    }
  }
  return scores;
}

/// Field 1 of the file is a piece: its text (1), its score (2) and its kind (3). Requires at least
/// `listed` pieces.
Result<std::vector<float>> pieces_from_file(const Checkpoint& checkpoint, std::size_t listed,
                                            ChatTokens& tokens) {
  const auto file = checkpoint.read("tokenizer.model");
  if (!file) { return file.error(); }
  std::vector<float> scores(tokens.texts.size(), -10'000);
  std::size_t id = 0;
  ProtoFields pieces(*file);
  for (auto piece = pieces.next(); piece && id < scores.size(); piece = pieces.next()) {
    if (piece->first != 1) { continue; }
    tokens.kinds[id] = kNormalToken;
    ProtoFields fields(piece->second);
    while (const auto field = fields.next()) {
      const auto [number, bytes] = *field;
      if (number == 1) { tokens.texts[id] = bytes; }
      if (number == 2 && bytes.size() == 4) { std::memcpy(&scores[id], bytes.data(), 4); }
      if (number == 3 && bytes.size() == 1 && bytes[0] != kAddedToken) {
        tokens.kinds[id] = static_cast<unsigned char>(bytes[0]);
      }
    }
    ++id;
  }
  if (id < listed) { return Error{"its tokenizer.model lacks tokens that tokenizer.json has"}; }
  return scores;
}

Result<void> add_sentence_pieces(const Checkpoint& checkpoint, const Field& model,
                                 ChatTokens& tokens, GgufHead& head) {
  const auto scores = checkpoint.paths.contains("tokenizer.model")
                          ? pieces_from_file(checkpoint, model["vocab"].keys().size(), tokens)
                          : pieces_from_merges(model, tokens);
  if (!scores) { return scores.error(); }
  head.add_text("tokenizer.ggml.model", "llama");
  head.add_text("tokenizer.ggml.pre", "default");
  head.add_reals("tokenizer.ggml.scores", *scores);
  return {};
}

/// Returns the steps of one stage of a tokenizer, which may be a sequence in its member `list`.
std::vector<Field> steps_of_stage(const Field& stage, std::string_view list) {
  return stage[list].size() > 0 ? stage[list].items(stage[list].size()) : std::vector{stage};
}

bool begins_with_special_token(const Field& tokenizer) {
  return std::ranges::any_of(
      steps_of_stage(tokenizer["post_processor"], "processors"),
      [](const Field& step) { return step["single"].first()["SpecialToken"].exists(); });
}

/// Returns llama.cpp's name for the way in which a text is split into words; empty if it has none.
std::string_view word_splitter_of(const Field& tokenizer) {
  constexpr std::string_view kLlama3 =
      R"((?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?\p{L}+|\p{N}{1,3}| ?[^\s\p{L}\p{N}]+)"
      R"([\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+)";
  const std::vector<Field> steps = steps_of_stage(tokenizer["pre_tokenizer"], "pretokenizers");
  const Field& last = steps.back();
  if (tokenizer["normalizer"].exists() || steps.size() > 2 || last["type"].text() != "ByteLevel" ||
      last["add_prefix_space"].json() == "true") {
    return "";
  }
  if (last["use_regex"].json() != "false") {
    if (steps.size() == 1) { return "gpt-2"; }
    return steps.front()["individual_digits"].json() == "true" ? "smollm" : "";
  }
  if (steps.front()["pattern"]["Regex"].text() != kLlama3) { return ""; }
  return tokenizer["model"]["ignore_merges"].json() == "true" ? "llama-bpe" : "smaug-bpe";
}

Result<void> add_byte_pairs(const Field& tokenizer, ChatTokens& tokens, GgufHead& head) {
  const Field model = tokenizer["model"];
  const std::string_view splitter = word_splitter_of(tokenizer);
  if (model["type"].text() != "BPE" || splitter.empty()) {
    return Error{"its tokenizer splits words in an unknown way"};
  }
  const Field vocabulary = model["vocab"];
  for (const std::string_view text : vocabulary.keys()) {
    tokens.set(vocabulary[text], text, kNormalToken);
  }
  std::vector<std::string> merges;
  for (const Field& merge : model["merges"].items(model["merges"].size())) {
    merges.push_back(text_of_merge(merge));
  }
  head.add_text("tokenizer.ggml.model", "gpt2");
  head.add_text("tokenizer.ggml.pre", splitter);
  head.add_texts("tokenizer.ggml.merges", merges);
  return {};
}

void take_added_tokens(const Field& added, ChatTokens& tokens) {
  for (const Field& token : added.items(added.size())) {
    // Some tuned models name a token for padding, for which they have no weights.
    if (token["id"].if_number() >= static_cast<double>(tokens.texts.size())) { continue; }
    const std::string_view text = token["content"].text().value_or("");
    const bool controls = token["special"].json() == "true" ||
                          (text.starts_with("<|") && text.ends_with("|>")) ||
                          (text.starts_with("<｜") && text.ends_with("｜>"));
    tokens.set(token["id"], text, controls ? kControlToken : kAddedToken);
  }
}

/// The tokenizer's settings name such tokens by their texts, and overrule the model's numbers.
/// Returns the token that ends a text.
std::optional<std::uint64_t> add_token_roles(const Field& settings, const Field& config,
                                             const ChatTokens& tokens, GgufHead& head) {
  std::optional<std::uint64_t> end;
  using Role = std::pair<std::string, std::string>;
  for (const auto& [role, key] :
       {Role("bos", "bos"), Role("eos", "eos"), Role("unk", "unknown"), Role("pad", "padding")}) {
    const Field named = settings[role + "_token"];
    const auto text = (named.is_object() ? named["content"] : named).text();
    const auto found = std::ranges::find(tokens.texts, text.value_or(""));
    const Field number = config[role + "_token_id"];
    const double id = found != tokens.texts.end()
                          ? static_cast<double>(found - tokens.texts.begin())
                          : (number.is_list() ? number.first() : number).if_number().value_or(-1);
    if (id < 0 || id >= static_cast<double>(tokens.texts.size())) { continue; }
    head.add_number("tokenizer.ggml." + key + "_token_id", static_cast<std::uint32_t>(id));
    if (role == "eos") { end = static_cast<std::uint64_t>(id); }
  }
  return end;
}

/// GGUF has no list of end tokens. llama.cpp stops at those with one of these roles.
Result<void> add_further_ends(const Field& listed, std::optional<std::uint64_t> first,
                              ChatTokens& tokens, GgufHead& head) {
  constexpr std::array kRoles{"eot", "eom", "fim_pad", "fim_rep", "fim_sep"};
  std::size_t taken = 0;
  for (const Field& each : listed.is_list() ? listed.items(listed.size()) : std::vector{listed}) {
    const double number = each.if_number().value_or(-1);
    if (number < 0 || number >= static_cast<double>(tokens.texts.size())) { continue; }
    const auto id = static_cast<std::uint32_t>(number);
    if (id == first) { continue; }
    if (taken == kRoles.size()) { return Error{"it has more end tokens than llama.cpp can keep"}; }
    head.add_number(std::string("tokenizer.ggml.") + kRoles[taken++] + "_token_id", id);
    if (tokens.kinds[id] == kAddedToken) { tokens.kinds[id] = kControlToken; }
  }
  return {};
}

Result<void> add_chat_template(const Checkpoint& checkpoint, const Field& listed, GgufHead& head) {
  auto text = checkpoint.read("chat_template.jinja", "");
  if (!text) { return text.error(); }
  auto for_tools = checkpoint.read(kToolTemplateFile, "");
  if (!for_tools) { return for_tools.error(); }
  if (text->empty() && listed.is_text()) { *text = listed.text().value_or(""); }
  if (text->empty() && listed.is_list()) {
    for (const Field& each : listed.items(listed.size())) {
      if (each["name"].text() == "default") { *text = each["template"].text().value_or(""); }
      if (each["name"].text() == "tool_use") { *for_tools = each["template"].text().value_or(""); }
    }
  }
  if (!for_tools->empty()) { head.add_text("tokenizer.chat_template.tool_use", *for_tools); }
  if (!text->empty()) { head.add_text("tokenizer.chat_template", *text); }
  return {};
}

}  // namespace

Result<void> add_chat_tokenizer(const Checkpoint& checkpoint, const Field& config,
                                const Field& generation, std::size_t count, GgufHead& head) {
  const auto text = checkpoint.read(kTokenizerFile);
  if (!text) { return text.error(); }
  const auto settings_text = checkpoint.read(kTokenizerSettingsFile, "{}");
  if (!settings_text) { return settings_text.error(); }
  openai::JsonReader reader(*text, {.values = 4'000'000});
  openai::JsonReader settings_reader(*settings_text, {.values = 1'000'000});
  const Field tokenizer = reader.root();
  const Field settings = settings_reader.root();
  ChatTokens tokens(count);
  const Field model = tokenizer["model"];
  Result<void> added = model["byte_fallback"].json() == "true"
                           ? add_sentence_pieces(checkpoint, model, tokens, head)
                           : add_byte_pairs(tokenizer, tokens, head);
  take_added_tokens(tokenizer["added_tokens"], tokens);
  const auto end = add_token_roles(settings, config, tokens, head);
  const Field ends = (generation["eos_token_id"].exists() ? generation : config)["eos_token_id"];
  if (added) { added = add_further_ends(ends, end, tokens, head); }
  head.add_texts("tokenizer.ggml.tokens", tokens.texts);
  head.add_integers("tokenizer.ggml.token_type", tokens.kinds);
  head.add_truth("tokenizer.ggml.add_bos_token", settings["add_bos_token"].boolean().value_or(
                                                     begins_with_special_token(tokenizer)));
  if (const auto adds_space = settings["add_prefix_space"].boolean()) {
    head.add_truth("tokenizer.ggml.add_space_prefix", *adds_space);
  }
  if (reader.problem()) { return problem_in(kTokenizerFile, reader); }
  if (added) { added = add_chat_template(checkpoint, settings["chat_template"], head); }
  return added ? problem_in(kTokenizerSettingsFile, settings_reader) : added;
}

}  // namespace murmur::models
