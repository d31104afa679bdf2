#include "models/convert/cross_encoder.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/text.h"
#include "engine/gguf_check.h"
#include "models/convert/encoder_tokenizer.h"
#include "models/convert/safetensors.h"
#include "models/gguf/gguf_head.h"
#include "platform/files.h"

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
  const bool embeds = kind == "XLMRobertaModel" || kind == "BertModel";
  EncoderConfig config{.is_roberta = kind.starts_with("XLMRoberta"),
                       .pooling = embeds ? engine::Pooling::Mean : engine::Pooling::Rank};
  if (!embeds && kind != "XLMRobertaForSequenceClassification" &&
      kind != "BertForSequenceClassification") {
    return Error{"its architecture is " + printable(kind.substr(0, 80))};
  }
  if (!embeds && root["id2label"].size() != 1) { return Error{"it sorts texts into classes"}; }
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

void add_encoder_sizes(const EncoderCheckpoint& checkpoint, GgufHead& head) {
  const EncoderConfig& config = checkpoint.config;
  head.add_text("general.architecture", "bert");
  head.add_text("general.name", checkpoint.name);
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

std::string stored_weights(const FoundTensor& tensor, const std::vector<float>& values) {
  if (tensor.is_q8()) { return to_q8(values); }
  std::string bytes(values.size() * sizeof(float), '\0');
  std::memcpy(bytes.data(), values.data(), bytes.size());
  return bytes;
}

Result<void> write_rows(Safetensors& weights, const FoundTensor& tensor, bool shifted,
                        const WriteBytes& write) {
  const std::uint64_t columns = tensor.what.columns();
  for (std::uint64_t row = tensor.what.first_row; row < tensor.what.rows(); row += kRowsAtOnce) {
    const std::uint64_t rows = std::min(kRowsAtOnce, tensor.what.rows() - row);
    auto values = weights.read(tensor.source, row * columns, rows * columns);
    if (!values) { return values.error(); }
    for (std::size_t i = 0; shifted && i < values->size(); ++i) {
      (*values)[i] += tensor.shift[i % columns];
    }
    if (auto written = write(stored_weights(tensor, *values)); !written) { return written; }
  }
  return {};
}

Result<void> write_tensor(Safetensors& weights, const FoundTensor& tensor,
                          const WriteBytes& write) {
  std::uint64_t size = 0;
  const WriteBytes counting = [&](std::string_view bytes) {
    size += bytes.size();
    return write(bytes);
  };
  Result<void> written = write_rows(weights, tensor, false, counting);
  if (written && !tensor.shift.empty()) { written = write_rows(weights, tensor, true, counting); }
  return written ? write(GgufHead::padding(size)) : written;
}

}  // namespace

Result<void> convert_cross_encoder(const EncoderCheckpoint& checkpoint, const WriteBytes& write) {
  auto weights = Safetensors::open(checkpoint.weights_path);
  if (!weights) { return weights.error(); }
  GgufHead head;
  add_encoder_sizes(checkpoint, head);
  const auto second = add_tokenizer(checkpoint.tokenizer, checkpoint.config, head);
  if (!second) { return second.error(); }
  const auto tensors = find_tensors(*weights, checkpoint.config, *second);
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

namespace {

constexpr std::size_t kEncoderConfigBytesMax = 1U << 20U;
constexpr std::size_t kTokenizerBytesMax = 64U << 20U;

}  // namespace

Conversion::Conversion(const Store& store, const PullPlan& plan)
    : repo_(plan.manifest.repo),
      path_(store.path_of(plan.manifest.name + ".gguf")) {
  for (const PlannedFile& file : plan.files) { sources_.push_back(store.path_of(file.name)); }
  checkpoint_.name = plan.manifest.name;
  checkpoint_.weights_path = sources_.at(2) + ".part";
}

Result<void> Conversion::read_config() {
  const auto text = read_file(sources_.at(0) + ".part", kEncoderConfigBytesMax);
  if (!text) { return refuse(text.error()); }
  const auto config = parse_encoder_config(*text);
  if (!config) { return refuse(config.error()); }
  checkpoint_.config = *config;
  if (config->pooling != engine::Pooling::Rank && sources_.size() <= kCheckpointFiles.size()) {
    return refuse({"it has no " + std::string(kPoolingFile)});
  }
  return {};
}

Result<ManifestFile> Conversion::convert(const std::function<bool()>& go_on) {
  auto tokenizer = read_file(sources_.at(1) + ".part", kTokenizerBytesMax);
  if (!tokenizer) { return refuse(tokenizer.error()); }
  checkpoint_.tokenizer = *std::move(tokenizer);
  if (checkpoint_.config.pooling != engine::Pooling::Rank) {
    const auto text = read_file(sources_.back() + ".part", kEncoderConfigBytesMax);
    const boost::json::object modes =
        parse_object(text ? *text : "").value_or(boost::json::object());
    const bool takes_first = flag_at(modes, "pooling_mode_cls_token");
    if (takes_first == flag_at(modes, "pooling_mode_mean_tokens")) {
      return refuse({"it pools neither by the first token nor by the mean"});
    }
    checkpoint_.config.pooling = takes_first ? engine::Pooling::First : engine::Pooling::Mean;
  }
  auto part = PartFile::open(path_);
  if (!part) { return part.error(); }
  if (const auto written = write_into(*part, go_on); !written) {
    part->discard();
    return written.error();
  }
  const auto hash = part->finish();
  if (!hash) { return hash.error(); }
  if (const auto whole = part->become_whole(); !whole) { return whole.error(); }
  discard_sources();
  return ManifestFile{checkpoint_.name + ".gguf", part->bytes(), *hash};
}

Result<void> Conversion::write_into(PartFile& part, const std::function<bool()>& go_on) {
  Result<void> written = part.restart();
  if (!written) { return written; }
  const auto converted = convert_cross_encoder(checkpoint_, [&](std::string_view bytes) {
    written = go_on() ? part.append(bytes) : Result<void>(Error{"stopped"});
    return written;
  });
  // After a stop or a full disk, the next pull needs the parts.
  if (converted || !written) { return written; }
  return refuse(converted.error());
}

Error Conversion::refuse(const Error& why) {
  discard_sources();
  return Error{repo_ +
               " has no GGUF model, and is not a cross-encoder or an embedding model that can be "
               "converted: " +
               why.message + "; look for a repository with GGUF in its name"};
}

void Conversion::discard_sources() {
  for (const std::string& source : sources_) {
    if (auto part = PartFile::open(source)) { part->discard(); }
  }
}

}  // namespace murmur::models
