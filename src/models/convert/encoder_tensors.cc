#include "models/convert/encoder_tensors.h"

namespace murmur::models {
namespace {

/// Adds the weight of a layer or a norm, and its bias.
void add_with_bias(std::vector<EncoderTensor>& all, const EncoderTensor& tensor) {
  all.push_back({tensor.source + ".weight", tensor.name + ".weight", tensor.shape, tensor.is_bulk});
  all.push_back({tensor.source + ".bias", tensor.name + ".bias", {tensor.shape.front()}});
}

void add_encoder_layer(std::vector<EncoderTensor>& all, const EncoderConfig& config,
                       const std::string& from, const std::string& to) {
  const std::uint64_t width = config.width;
  const std::uint64_t inner = config.inner_width;
  add_with_bias(all, {from + "attention.self.query", to + "attn_q", {width, width}, true});
  add_with_bias(all, {from + "attention.self.key", to + "attn_k", {width, width}, true});
  add_with_bias(all, {from + "attention.self.value", to + "attn_v", {width, width}, true});
  add_with_bias(all, {from + "attention.output.dense", to + "attn_output", {width, width}, true});
  add_with_bias(all, {from + "attention.output.LayerNorm", to + "attn_output_norm", {width}});
  add_with_bias(all, {from + "intermediate.dense", to + "ffn_up", {inner, width}, true});
  add_with_bias(all, {from + "output.dense", to + "ffn_down", {width, inner}, true});
  add_with_bias(all, {from + "output.LayerNorm", to + "layer_output_norm", {width}});
}

}  // namespace

std::vector<EncoderTensor> encoder_tensors(const EncoderConfig& config) {
  const std::string model = config.is_roberta ? "roberta." : "bert.";
  const std::string input = model + "embeddings.";
  const std::uint64_t width = config.width;
  std::vector<EncoderTensor> all{
      {input + "word_embeddings.weight", "token_embd.weight", {config.tokens, width}, true},
      {input + "token_type_embeddings.weight", "token_types.weight", {config.token_types, width}}};
  all.push_back({.source = input + "position_embeddings.weight",
                 .name = "position_embd.weight",
                 .shape = {config.positions, width},
                 .first_row = config.first_position});
  add_with_bias(all, {input + "LayerNorm", "token_embd_norm", {width}});
  for (std::uint32_t layer = 0; layer < config.layers; ++layer) {
    const std::string number = std::to_string(layer) + ".";
    add_encoder_layer(all, config, std::string(model).append("encoder.layer.").append(number),
                      "blk." + number);
  }
  // BERT's pooler is the first layer of RoBERTa's classifier.
  const bool roberta = config.is_roberta;
  add_with_bias(all, {roberta ? "classifier.dense" : "bert.pooler.dense", "cls", {width, width}});
  add_with_bias(all, {roberta ? "classifier.out_proj" : "classifier", "cls.output", {1, width}});
  return all;
}

}  // namespace murmur::models
