#include "models/convert/cross_encoder.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/text.h"
#include "engine/gguf_check.h"
#include "models/convert/encoder_tokenizer.h"
#include "models/convert/safetensors.h"
#include "models/gguf/gguf_head.h"

namespace murmur::models {
namespace {

/// A tensor of a cross-encoder, in Transformers' checkpoint and for llama.cpp.
struct EncoderTensor {
  std::string source;
  std::string name;
  std::vector<std::uint64_t> shape;  ///< of the source: rows and columns, or only columns
  bool is_bulk = false;              ///< it is large, and 8 bits a weight are enough
  std::uint64_t first_row = 0;       ///< those before it are left out

  [[nodiscard]] std::uint64_t rows() const { return shape.size() == 1 ? 1 : shape.front(); }
  [[nodiscard]] std::uint64_t columns() const { return shape.back(); }
};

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

/// Returns all tensors; first the embeddings of the tokens, then those of their types.
std::vector<EncoderTensor> encoder_tensors(const EncoderConfig& config) {
  const bool ranks = config.pooling == engine::Pooling::Rank;
  const std::string model = !ranks ? "" : (config.is_roberta ? "roberta." : "bert.");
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
  if (!ranks) { return all; }
  // BERT's pooler is the first layer of RoBERTa's classifier.
  const bool roberta = config.is_roberta;
  add_with_bias(all, {roberta ? "classifier.dense" : "bert.pooler.dense", "cls", {width, width}});
  add_with_bias(all, {roberta ? "classifier.out_proj" : "classifier", "cls.output", {1, width}});
  return all;
}

}  // namespace

Result<EncoderConfig> parse_encoder_config(std::string_view json) {
  openai::JsonReader reader(json, {});
  const openai::Field root = reader.root();
  if (const auto read = problem_in(kConfigFile, reader); !read) { return read.error(); }
  const std::string_view kind = root["architectures"].first().text().value_or("unknown");
  const bool embeds = kind == "XLMRobertaModel" || kind == "BertModel";
  EncoderConfig config{.is_roberta = kind.starts_with("XLMRoberta"),
                       .pooling = embeds ? engine::Pooling::Mean : engine::Pooling::Rank};
  if (!embeds && kind != "XLMRobertaForSequenceClassification" &&
      kind != "BertForSequenceClassification") {
    return Error{"its architecture is " + printable(kind.substr(0, 80))};
  }
  if (!embeds && root["id2label"].size() != 1) { return Error{"it sorts texts into classes"}; }
  config.layers = required_size(root["num_hidden_layers"], 256);
  config.width = required_size(root["hidden_size"], 1U << 14U);
  config.inner_width = required_size(root["intermediate_size"], 1U << 16U);
  config.heads = required_size(root["num_attention_heads"], 256);
  config.tokens = required_size(root["vocab_size"], 1U << 20U);
  config.token_types = required_size(root["type_vocab_size"], 256);
  config.positions = required_size(root["max_position_embeddings"], 1U << 20U);
  if (config.is_roberta) {
    config.first_position =
        static_cast<std::uint32_t>(root["pad_token_id"].whole_number(0, 256).value_or(1) + 1);
  }
  config.norm_epsilon = static_cast<float>(root["layer_norm_eps"].number(0, 1).value_or(1e-12));
  expect_setting(root["hidden_act"], R"("gelu")");
  expect_setting(root["position_embedding_type"], R"("absolute")");
  if (config.width % config.heads != 0) { root["hidden_size"].complain("does not fit the heads"); }
  if (config.positions < config.first_position + 16) {
    root["max_position_embeddings"].complain("is too small");
  }
  if (const auto read = problem_in(kConfigFile, reader); !read) { return read.error(); }
  return config;
}

namespace {

constexpr std::uint64_t kRowsAtOnce = 256;

/// A tensor whose source was found.
struct FoundTensor {
  EncoderTensor what;
  Safetensors::Tensor source;
  /// If not empty, the rows are written a second time, with this added to each.
  std::vector<float> shift = {};

  [[nodiscard]] bool is_q8() const { return what.is_bulk && what.columns() % kQ8BlockValues == 0; }
  [[nodiscard]] std::uint64_t rows() const {
    return (what.rows() - what.first_row) * (shift.empty() ? 1 : 2);
  }
};

void add_encoder_sizes(const std::string& name, const EncoderConfig& config, GgufHead& head) {
  head.add_text("general.architecture", "bert");
  head.add_text("general.name", name);
  head.add_number("bert.block_count", config.layers);
  head.add_number("bert.context_length", config.positions - config.first_position);
  head.add_number("bert.embedding_length", config.width);
  head.add_number("bert.feed_forward_length", config.inner_width);
  head.add_number("bert.attention.head_count", config.heads);
  head.add_real("bert.attention.layer_norm_epsilon", config.norm_epsilon);
  head.add_truth("bert.attention.causal", false);
  head.add_number("bert.pooling_type", static_cast<std::uint32_t>(config.pooling));
}

Result<std::vector<FoundTensor>> find_tensors(Safetensors& weights, const EncoderConfig& config,
                                              SecondText second) {
  std::vector<FoundTensor> found;
  for (EncoderTensor& tensor : encoder_tensors(config)) {
    auto source = weights.find(tensor.source, tensor.shape);
    if (!source) { return source.error(); }
    found.push_back({std::move(tensor), *std::move(source)});
  }
  if (second == SecondText::BySeparator) { return found; }
  // llama.cpp adds the embedding of type 0 to every token.
  const auto types = weights.read(found[1].source, 0, 2 * std::size_t{config.width});
  if (!types) { return types.error(); }
  for (std::size_t i = 0; i < config.width; ++i) {
    found[0].shift.push_back((*types)[config.width + i] - (*types)[i]);
  }
  return found;
}

Result<void> write_tensor(Safetensors& weights, const FoundTensor& tensor,
                          const WriteBytes& write) {
  const std::uint64_t columns = tensor.what.columns();
  std::uint64_t size = 0;
  for (const bool shifted : {false, true}) {
    if (shifted && tensor.shift.empty()) { break; }
    for (std::uint64_t row = tensor.what.first_row; row < tensor.what.rows(); row += kRowsAtOnce) {
      const std::uint64_t rows = std::min(kRowsAtOnce, tensor.what.rows() - row);
      auto values = weights.read(tensor.source, row * columns, rows * columns);
      if (!values) { return values.error(); }
      for (std::size_t i = 0; shifted && i < values->size(); ++i) {
        (*values)[i] += tensor.shift[i % columns];
      }
      const std::string bytes = tensor.is_q8() ? to_q8(*values) : to_f32(*values);
      size += bytes.size();
      if (auto written = write(bytes); !written) { return written; }
    }
  }
  return write(GgufHead::padding(size));
}

}  // namespace

Result<void> convert_encoder(const Checkpoint& checkpoint, EncoderConfig config,
                             const WriteBytes& write) {
  const auto tokenizer = checkpoint.read(kTokenizerFile);
  if (!tokenizer) { return tokenizer.error(); }
  if (config.pooling != engine::Pooling::Rank) {
    const auto text = checkpoint.read(kPoolingFile);
    const boost::json::object modes =
        parse_object(text ? *text : "").value_or(boost::json::object());
    const bool takes_first = flag_at(modes, "pooling_mode_cls_token");
    if (takes_first == flag_at(modes, "pooling_mode_mean_tokens")) {
      return Error{"it pools neither by the first token nor by the mean"};
    }
    config.pooling = takes_first ? engine::Pooling::First : engine::Pooling::Mean;
  }
  auto weights = Safetensors::open(checkpoint.weights());
  if (!weights) { return weights.error(); }
  GgufHead head;
  add_encoder_sizes(checkpoint.name, config, head);
  const auto second = add_tokenizer(*tokenizer, config, head);
  if (!second) { return second.error(); }
  const auto tensors = find_tensors(*weights, config, *second);
  if (!tensors) { return tensors.error(); }
  for (const FoundTensor& tensor : *tensors) {
    const auto type = tensor.is_q8() ? GgufHead::TensorType::Q8 : GgufHead::TensorType::F32;
    head.add_tensor(tensor.what.name, type, tensor.rows(), tensor.what.columns());
  }
  Result<void> written = write(head.bytes());
  for (const FoundTensor& tensor : *tensors) {
    if (written) { written = write_tensor(*weights, tensor, write); }
  }
  return written;
}

}  // namespace murmur::models
