#include "models/convert/encoder_tokenizer.h"

#include <openssl/evp.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/text.h"

namespace murmur::models {
namespace {

using openai::Field;

/// The tokens by their numbers.
struct Vocabulary {
  std::vector<std::string> texts;
  std::vector<std::int32_t> kinds;
  std::vector<float> scores;

  /// Adds tokens that no text is split into, because they have a space.
  void fill_to(std::size_t count) {
    while (texts.size() < count) { texts.push_back("unused " + std::to_string(texts.size())); }
    kinds.resize(count, kUnusedToken);
    scores.resize(count);
  }
  void set(std::size_t token, std::string text, std::int32_t kind) {
    texts[token] = std::move(text);
    kinds[token] = kind;
  }
};

/// The tokens around the two texts of a pair: FIRST A SEPARATOR... B SEPARATOR.
struct PairLayout {
  std::uint32_t first = 0;
  std::uint32_t separator = 0;
  bool has_two_separators = false;
  SecondText second = SecondText::BySeparator;
};

std::uint32_t token_number(const Field& field, const EncoderConfig& config) {
  if (!field.exists()) { field.complain("is missing"); }
  return static_cast<std::uint32_t>(field.whole_number(0, config.tokens - 1).value_or(0));
}

PairLayout read_pair_template(const Field& processor, const EncoderConfig& config) {
  const std::vector<Field> pair = processor["pair"].items(6);
  if (pair.size() < 5 || pair[1]["Sequence"]["id"].text() != "A") {
    processor.complain("does not join two texts as BERT or RoBERTa does");
    return {};
  }
  const auto token_at = [&](std::size_t place) {
    const std::string_view name = pair[place]["SpecialToken"]["id"].text().value_or("");
    return token_number(processor["special_tokens"][name]["ids"].first(), config);
  };
  const bool is_typed = pair[pair.size() - 2]["Sequence"]["type_id"].whole_number(0, 1) == 1U;
  return {token_at(0), token_at(2), pair.size() == 6,
          is_typed ? SecondText::ByTokenType : SecondText::BySeparator};
}

PairLayout read_pair_layout(const Field& processor, const EncoderConfig& config) {
  const std::string_view type = processor["type"].text().value_or("");
  const bool is_bert = type == "BertProcessing";
  PairLayout layout = is_bert || type == "RobertaProcessing"
                          ? PairLayout{token_number(processor["cls"].child("1"), config),
                                       token_number(processor["sep"].child("1"), config), !is_bert,
                                       is_bert ? SecondText::ByTokenType : SecondText::BySeparator}
                          : read_pair_template(processor, config);
  if (config.token_types == 1) { layout.second = SecondText::BySeparator; }
  return layout;
}

/// Returns the token for unknown words. llama.cpp marks the beginning of a word, where WordPiece
/// marks its continuation.
std::uint32_t add_word_pieces(const Field& root, const EncoderConfig& config, Vocabulary& tokens,
                              GgufHead& head) {
  const Field pieces = root["model"]["vocab"];
  for (const std::string_view piece : pieces.keys()) {
    const bool continues = piece.size() > 2 && piece.starts_with("##");
    tokens.set(token_number(pieces[piece], config),
               continues ? std::string(piece.substr(2)) : "\u2581" + std::string(piece),
               kNormalToken);
  }
  const bool lowercase = root["normalizer"]["lowercase"].boolean().value_or(false);
  head.add_text("tokenizer.ggml.model", "bert");
  head.add_truth("tokenizer.ggml.normalizer.lowercase", lowercase);
  head.add_truth("tokenizer.ggml.normalizer.strip_accents",
                 root["normalizer"]["strip_accents"].boolean().value_or(lowercase));
  return token_number(pieces[root["model"]["unk_token"].text().value_or("")], config);
}

/// Adds SentencePiece's table for normalising texts, if the normalizer has one.
void add_character_map(const Field& normalizer, GgufHead& head) {
  std::vector<Field> steps = normalizer["normalizers"].items(16);
  steps.push_back(normalizer);
  const auto step = std::ranges::find_if(
      steps, [](const Field& it) { return it["precompiled_charsmap"].size() > 0; });
  if (step == steps.end()) { return; }
  const std::string_view text = (*step)["precompiled_charsmap"].text().value_or("");
  const std::vector<unsigned char> digits(text.begin(), text.end());
  std::vector<unsigned char> bytes(digits.size());
  const int size = EVP_DecodeBlock(bytes.data(), digits.data(), static_cast<int>(digits.size()));
  if (size < 3) { return step->complain("has a damaged precompiled_charsmap"); }
  const int padding =
      static_cast<int>(text.ends_with('=')) + static_cast<int>(text.ends_with("=="));
  head.add_bytes("tokenizer.ggml.precompiled_charsmap",
                 std::string(bytes.begin(), bytes.begin() + size - padding));
}

/// Returns the token for unknown characters.
std::uint32_t add_unigrams(const Field& root, const EncoderConfig& config, Vocabulary& tokens,
                           GgufHead& head) {
  std::size_t token = 0;
  for (const Field& entry : root["model"]["vocab"].items(config.tokens)) {
    tokens.set(token, std::string(entry.first().text().value_or("")), kNormalToken);
    tokens.scores[token++] = static_cast<float>(entry.child("1").number(-1e9, 1e9).value_or(0));
  }
  head.add_text("tokenizer.ggml.model", "t5");
  head.add_truth("tokenizer.ggml.add_space_prefix", true);
  head.add_truth("tokenizer.ggml.remove_extra_whitespaces", true);
  add_character_map(root["normalizer"], head);
  return token_number(root["model"]["unk_id"], config);
}

void add_pair_layout(const PairLayout& layout, GgufHead& head) {
  head.add_number("tokenizer.ggml.bos_token_id", layout.first);
  head.add_number("tokenizer.ggml.eos_token_id", layout.separator);
  head.add_number("tokenizer.ggml.seperator_token_id", layout.separator);  // so llama.cpp spells it
  head.add_number("tokenizer.ggml.padding_token_id", layout.separator);    // it never pads
  head.add_number("tokenizer.ggml.mask_token_id", layout.separator);       // or masks
  head.add_truth("tokenizer.ggml.add_bos_token", true);
  head.add_truth("tokenizer.ggml.add_eos_token", true);
  head.add_truth("tokenizer.ggml.add_sep_token", layout.has_two_separators);
}

}  // namespace

Result<SecondText> add_tokenizer(std::string_view json, const EncoderConfig& config,
                                 GgufHead& head) {
  openai::JsonReader reader(json, {.values = 4'000'000});
  const Field root = reader.root();
  const bool has_unigrams = root["model"]["vocab"].is_list();
  if (!has_unigrams && root["model"]["continuing_subword_prefix"].text() != "##") {
    root["model"].complain("is neither WordPiece nor Unigram");
  }
  Vocabulary tokens;
  tokens.fill_to(config.tokens);
  const std::uint32_t unknown =
      (has_unigrams ? add_unigrams : add_word_pieces)(root, config, tokens, head);
  for (const Field& added : root["added_tokens"].items(config.tokens)) {
    if (!added["special"].boolean().value_or(false)) { continue; }
    tokens.set(token_number(added["id"], config), std::string(added["content"].text().value_or("")),
               kControlToken);
  }
  tokens.kinds[unknown] = kUnknownToken;
  PairLayout layout = read_pair_layout(root["post_processor"], config);
  if (config.pooling != engine::Pooling::Rank) { layout.second = SecondText::BySeparator; }
  if (const auto& problem = reader.problem()) {
    return Error{"in its tokenizer.json, " + printable(problem->message.substr(0, 200))};
  }
  if (layout.second == SecondText::ByTokenType) {
    tokens.fill_to(2 * std::size_t{config.tokens});
    head.add_number("murmur.second_text_offset", config.tokens);
  }
  add_pair_layout(layout, head);
  head.add_number("tokenizer.ggml.unknown_token_id", unknown);
  head.add_number("tokenizer.ggml.token_type_count", config.token_types);
  head.add_texts("tokenizer.ggml.tokens", tokens.texts);
  head.add_integers("tokenizer.ggml.token_type", tokens.kinds);
  if (has_unigrams) { head.add_reals("tokenizer.ggml.scores", tokens.scores); }
  return layout.second;
}

}  // namespace murmur::models
