#include "models/convert/encoder_config.h"

#include <string>

#include "api/json/json_reader.h"
#include "base/printable.h"

namespace murmur::models {
namespace {

std::uint32_t encoder_size(const openai::Field& field, std::uint32_t most) {
  if (!field.exists()) { field.complain("is missing"); }
  return static_cast<std::uint32_t>(field.whole_number(1, most).value_or(1));
}

void expect_setting(const openai::Field& field, std::string_view value) {
  if (field.text().value_or(value) != value) { field.complain("must be " + std::string(value)); }
}

}  // namespace

Result<EncoderConfig> parse_encoder_config(std::string_view json) {
  openai::JsonReader reader(json, {});
  const openai::Field root = reader.root();
  const std::string_view kind = root["architectures"].first().text().value_or("unknown");
  EncoderConfig config{.is_roberta = kind == "XLMRobertaForSequenceClassification"};
  if (!config.is_roberta && kind != "BertForSequenceClassification") {
    return Error{"its architecture is " + printable(kind.substr(0, 80))};
  }
  if (root["id2label"].size() != 1) { return Error{"it sorts texts into classes"}; }
  config.layers = encoder_size(root["num_hidden_layers"], 256);
  config.width = encoder_size(root["hidden_size"], 1U << 14U);
  config.inner_width = encoder_size(root["intermediate_size"], 1U << 16U);
  config.heads = encoder_size(root["num_attention_heads"], 256);
  config.tokens = encoder_size(root["vocab_size"], 1U << 20U);
  config.token_types = encoder_size(root["type_vocab_size"], 256);
  config.positions = encoder_size(root["max_position_embeddings"], 1U << 20U);
  if (config.is_roberta) {
    config.first_position =
        static_cast<std::uint32_t>(root["pad_token_id"].whole_number(0, 256).value_or(1) + 1);
  }
  config.norm_epsilon = static_cast<float>(root["layer_norm_eps"].number(0, 1).value_or(1e-12));
  expect_setting(root["hidden_act"], "gelu");
  expect_setting(root["position_embedding_type"], "absolute");
  if (config.width % config.heads != 0) { root["hidden_size"].complain("does not fit the heads"); }
  if (config.positions < config.first_position + 16) {
    root["max_position_embeddings"].complain("is too small");
  }
  if (const auto& problem = reader.problem()) {
    return Error{"in its config.json, " + printable(problem->message)};
  }
  return config;
}

}  // namespace murmur::models
