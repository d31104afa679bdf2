#include "models/convert/chat_model.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <string>
#include <utility>

#include "base/text.h"
#include "models/convert/chat_tokenizer.h"
#include "models/convert/safetensors.h"

namespace murmur::models {

struct ChatModel::Tensor {
  std::string source;
  std::string name;
  std::vector<std::uint64_t> shape;  ///< rows and columns, or only columns
  std::uint64_t rotated_rows = 0;    ///< in each head, if positions rotate its results
};

namespace {

/// Returns llama.cpp's name for the architecture; empty if it cannot be converted.
std::string chat_architecture(const openai::Field& config) {
  const std::string_view kind = config["architectures"].first().text().value_or("");
  if (kind == "SmolLM3ForCausalLM") { return "smollm3"; }
  if (kind == "GraniteForCausalLM") { return "granite"; }
  return kind == "LlamaForCausalLM" ? "llama" : "";
}

void add_makers_sampling(const openai::Field& generation, GgufHead& head) {
  for (const auto& [from, to] :
       {std::pair("temperature", "temp"), std::pair("top_p", "top_p"), std::pair("min_p", "min_p"),
        std::pair("repetition_penalty", "penalty_repeat")}) {
    if (const auto value = generation[from].if_number()) {
      head.add_real(std::string("general.sampling.") + to, static_cast<float>(*value));
    }
  }
  if (const auto count = generation["top_k"].if_number()) {
    head.add_number("general.sampling.top_k",
                    static_cast<std::uint32_t>(std::clamp(*count, 0.0, 1e6)));
  }
}

/// Granite is a Llama with four factors.
void add_granite_factors(const openai::Field& config, GgufHead& head) {
  for (const auto& [from, to] : {std::pair("attention_multiplier", "attention.scale"),
                                 std::pair("embedding_multiplier", "embedding_scale"),
                                 std::pair("residual_multiplier", "residual_scale"),
                                 std::pair("logits_scaling", "logit_scale")}) {
    head.add_real(std::string("granite.") + to,
                  static_cast<float>(config[from].number(1e-9, 1e9).value_or(1)));
  }
}

/// Transformers rotates each row of a head's first half with one of its second half. llama.cpp
/// rotates neighbours.
std::string with_halves_interleaved(std::string_view head, std::size_t rows) {
  const std::size_t row_bytes = head.size() / rows;
  std::string mixed;
  for (std::size_t row = 0; row < rows; ++row) {
    mixed += head.substr(((row / 2) + (row % 2 * rows / 2)) * row_bytes, row_bytes);
  }
  return mixed;
}

Result<void> write_vector(const std::vector<float>& values, const WriteBytes& write) {
  const std::string bytes = to_f32(values);
  return write(bytes + GgufHead::padding(bytes.size()));
}

Result<void> copy_tensor(Safetensors& weights, const Safetensors::Tensor& tensor,
                         std::uint64_t rotated_rows, const WriteBytes& write) {
  const std::uint64_t columns = tensor.shape.back();
  if (tensor.shape.size() == 1) {
    const auto values = weights.read(tensor, 0, columns);
    return values ? write_vector(*values, write) : Result<void>(values.error());
  }
  const std::uint64_t rows = tensor.shape.front();
  const std::uint64_t step = rotated_rows > 0 ? rotated_rows : 256;
  std::uint64_t size = 0;
  for (std::uint64_t row = 0; row < rows; row += step) {
    auto bytes = weights.read_bytes(tensor, row * columns, std::min(step, rows - row) * columns);
    if (!bytes) { return bytes.error(); }
    if (rotated_rows > 0) { *bytes = with_halves_interleaved(*bytes, step); }
    size += bytes->size();
    if (auto written = write(*bytes); !written) { return written; }
  }
  return write(GgufHead::padding(size));
}

GgufHead::TensorType copied_type(const Safetensors::Tensor& tensor) {
  using enum GgufHead::TensorType;
  if (tensor.shape.size() == 1 || tensor.type == Safetensors::Type::F32) { return F32; }
  return tensor.type == Safetensors::Type::F16 ? F16 : BF16;
}

}  // namespace

bool ChatModel::is_named_in(std::string_view config) {
  return !chat_architecture(openai::JsonReader(config, {}).root()).empty();
}

Result<ChatModel> ChatModel::describe(const Checkpoint& checkpoint) {
  const auto text = checkpoint.read(kConfigFile);
  if (!text) { return text.error(); }
  openai::JsonReader reader(*text, {});
  const openai::Field config = reader.root();
  if (config["quantization_config"].exists()) { return Error{"its weights are already rounded"}; }
  const std::string architecture = chat_architecture(config);
  ChatModel model;
  model.head_.add_text("general.architecture", architecture);
  model.head_.add_text("general.name", checkpoint.name);
  model.read_sizes(config, architecture);
  model.read_rotation(config, architecture);
  expect_setting(config["hidden_act"], R"("silu")");
  expect_setting(config["no_rope_layer_interval"], "4");  // llama.cpp's SmolLM3 knows no other
  for (const char* name : {"attention_bias", "mlp_bias", "use_sliding_window"}) {
    expect_setting(config[name], "false");
  }
  if (architecture == "granite") { add_granite_factors(config, model.head_); }
  constexpr std::string_view kGenerationFile = "generation_config.json";
  const auto generation_text = checkpoint.read(kGenerationFile, "{}");
  if (!generation_text) { return generation_text.error(); }
  openai::JsonReader generation(*generation_text, {});
  add_makers_sampling(generation.root(), model.head_);
  Result<void> read = problem_in(kConfigFile, reader);
  if (read) {
    read = add_chat_tokenizer(checkpoint, config, generation.root(), model.tokens_, model.head_);
  }
  if (read) { read = problem_in(kGenerationFile, generation); }
  if (!read) { return read.error(); }
  return model;
}

void ChatModel::read_sizes(const openai::Field& config, const std::string& architecture) {
  const auto size = [&](const char* from, const char* to, std::uint32_t most,
                        std::uint64_t usual = 0) {
    const std::uint32_t value = usual > 0 && !config[from].exists()
                                    ? static_cast<std::uint32_t>(usual)
                                    : required_size(config[from], most);
    head_.add_number(architecture + to, value);
    return value;
  };
  layers_ = size("num_hidden_layers", ".block_count", 512);
  width_ = size("hidden_size", ".embedding_length", 1U << 16U);
  inner_width_ = size("intermediate_size", ".feed_forward_length", 1U << 18U);
  heads_ = size("num_attention_heads", ".attention.head_count", 1024);
  cached_heads_ = size("num_key_value_heads", ".attention.head_count_kv", 1024, heads_);
  for (const char* to :
       {".attention.key_length", ".attention.value_length", ".rope.dimension_count"}) {
    head_size_ = size("head_dim", to, 1024, width_ / heads_);
  }
  tokens_ = size("vocab_size", ".vocab_size", 1U << 20U);
  size("max_position_embeddings", ".context_length", 1U << 24U);
  head_.add_real(architecture + ".attention.layer_norm_rms_epsilon",
                 static_cast<float>(config["rms_norm_eps"].number(0, 1).value_or(1e-6)));
  ties_output_ = config["tie_word_embeddings"].boolean().value_or(architecture == "smollm3");
  if (head_size_ % 2 != 0 || heads_ % cached_heads_ != 0) {
    config["num_attention_heads"].complain("does not fit the other sizes");
  }
}

void ChatModel::read_rotation(const openai::Field& config, const std::string& architecture) {
  const auto either = [](const openai::Field& newer, const openai::Field& older) {
    return newer.exists() ? newer : older;
  };
  const openai::Field rope = either(config["rope_parameters"], config["rope_scaling"]);
  const double base =
      either(rope["rope_theta"], config["rope_theta"]).number(1, 1e12).value_or(1e4);
  head_.add_real(architecture + ".rope.freq_base", static_cast<float>(base));
  const openai::Field kind = either(rope["rope_type"], rope["type"]);
  if (kind.text() != "llama3" || architecture != "llama") {
    return expect_setting(kind, R"("default")");
  }
  // A rotation that turned rarely within the first context is slowed down, and a quick one is not.
  const double factor = rope["factor"].number(1, 1e6).value_or(8);
  const double few = rope["low_freq_factor"].number(0, 1e6).value_or(1);
  const double many = rope["high_freq_factor"].number(few, 1e6).value_or(4);
  const double context = rope["original_max_position_embeddings"].number(1, 1e9).value_or(8192);
  for (std::uint64_t row = 0; row < head_size_; row += 2) {
    const double place = static_cast<double>(row) / static_cast<double>(head_size_);
    const double turns = context / (2 * std::numbers::pi * std::pow(base, place));
    const double quickness = std::clamp((turns - few) / (many - few), 0.0, 1.0);
    slowdowns_.push_back(static_cast<float>(1 / std::lerp(1 / factor, 1.0, quickness)));
  }
}

std::vector<ChatModel::Tensor> ChatModel::tensors(bool has_own_output) const {
  const std::uint64_t queries = heads_ * head_size_;
  const std::uint64_t keys = cached_heads_ * head_size_;
  const std::vector<Tensor> of_layer{{"input_layernorm", "attn_norm", {width_}},
                                     {"self_attn.q_proj", "attn_q", {queries, width_}, head_size_},
                                     {"self_attn.k_proj", "attn_k", {keys, width_}, head_size_},
                                     {"self_attn.v_proj", "attn_v", {keys, width_}},
                                     {"self_attn.o_proj", "attn_output", {width_, queries}},
                                     {"post_attention_layernorm", "ffn_norm", {width_}},
                                     {"mlp.gate_proj", "ffn_gate", {inner_width_, width_}},
                                     {"mlp.up_proj", "ffn_up", {inner_width_, width_}},
                                     {"mlp.down_proj", "ffn_down", {width_, inner_width_}}};
  std::vector<Tensor> all{{"model.embed_tokens", "token_embd", {tokens_, width_}},
                          {"model.norm", "output_norm", {width_}}};
  if (has_own_output) { all.push_back({"lm_head", "output", {tokens_, width_}}); }
  for (std::uint64_t layer = 0; layer < layers_; ++layer) {
    for (Tensor tensor : of_layer) {
      tensor.source.insert(0, "model.layers." + std::to_string(layer) + ".");
      tensor.name.insert(0, "blk." + std::to_string(layer) + ".");
      all.push_back(std::move(tensor));
    }
  }
  return all;
}

Result<void> ChatModel::convert(const Checkpoint& checkpoint, const WriteBytes& write) const {
  auto weights = Safetensors::open(checkpoint.weights());
  if (!weights) { return weights.error(); }
  std::set<std::string> unused = weights->names();
  std::erase_if(unused, [](const std::string& name) { return name.ends_with(".inv_freq"); });
  GgufHead head = head_;
  std::vector<std::pair<Safetensors::Tensor, std::uint64_t>> sources;
  for (const Tensor& tensor : tensors(!ties_output_ || unused.contains("lm_head.weight"))) {
    const auto source = weights->find(tensor.source + ".weight", tensor.shape);
    if (!source) { return source.error(); }
    unused.erase(tensor.source + ".weight");
    head.add_tensor(tensor.name + ".weight", copied_type(*source),
                    tensor.shape.size() == 1 ? 1 : tensor.shape.front(), tensor.shape.back());
    sources.emplace_back(*source, tensor.rotated_rows);
  }
  if (!unused.empty()) {
    return Error{"its " + printable(unused.begin()->substr(0, 80)) + " has no place in the layout"};
  }
  if (!slowdowns_.empty()) {
    head.add_tensor("rope_freqs.weight", GgufHead::TensorType::F32, 1, slowdowns_.size());
  }
  Result<void> written = write(head.bytes());
  for (const auto& [source, rotated_rows] : sources) {
    if (written) { written = copy_tensor(*weights, source, rotated_rows, write); }
  }
  return written && !slowdowns_.empty() ? write_vector(slowdowns_, write) : written;
}

}  // namespace murmur::models
