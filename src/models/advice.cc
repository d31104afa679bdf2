#include "models/advice.h"

#include <algorithm>
#include <vector>

#include "base/mime.h"
#include "base/result.h"
#include "engine/gguf_shape.h"

namespace murmur::models {
namespace {

constexpr std::uint32_t kManyLanguages = 100;

}  // namespace

std::vector<std::string> codes_in(std::string_view list) {
  std::vector<std::string> codes;
  while (!list.empty()) { codes.emplace_back(take_before(list, " ")); }
  return codes;
}

bool has_language(const Claims& claims, std::string_view language) {
  const std::vector<std::string> named = codes_in(claims.languages);
  return claims.language_count >= kManyLanguages ||
         std::ranges::find(named, language) != named.end();
}

namespace {

/// A way to store weights, as ggml numbers it.
struct WeightFormat {
  split::WeightType type;
  double bytes_per_weight;
};
constexpr WeightFormat kFormatQ40{2, 18.0 / 32};
constexpr WeightFormat kFormatQ50{6, 22.0 / 32};
constexpr WeightFormat kFormatQ80{8, 34.0 / 32};
constexpr WeightFormat kFormatQ4K{12, 144.0 / 256};
constexpr WeightFormat kFormatQ5K{13, 176.0 / 256};
constexpr WeightFormat kFormatQ6K{14, 210.0 / 256};

/// The formats that llama.cpp's quantizer chooses for a quant.
struct QuantRecipe {
  struct Part {
    WeightFormat format;
    double share;  ///< of a layer's bytes
  };
  WeightFormat table;  ///< of tokens, if it is not the output layer too
  WeightFormat output;
  std::vector<Part> layer;
};

QuantRecipe recipe_of(const KnownModel& model) {
  if (model.quant == "Q8_0") { return {kFormatQ80, kFormatQ80, {{kFormatQ80, 1}}}; }
  if (model.quant == "Q4_0") { return {kFormatQ40, kFormatQ80, {{kFormatQ40, 1}}}; }
  MURMUR_ASSERT(model.quant == "Q4_K_M");
  constexpr std::uint32_t kBlockWeights = 256;  // other rows can't have a K format
  if (model.dimensions.width % kBlockWeights != 0) {
    return {kFormatQ50, kFormatQ80, {{kFormatQ50, 0.7}, {kFormatQ6K, 0.18}, {kFormatQ4K, 0.12}}};
  }
  if (model.dimensions.state_bytes > 0) {  // the recurrent layers' largest matrices are finer
    return {kFormatQ4K, kFormatQ6K, {{kFormatQ4K, 0.61}, {kFormatQ5K, 0.24}, {kFormatQ6K, 0.15}}};
  }
  return {kFormatQ4K, kFormatQ6K, {{kFormatQ4K, 0.8}, {kFormatQ6K, 0.2}}};
}

std::uint64_t scaled_bytes(std::uint64_t count, double factor) {
  return static_cast<std::uint64_t>(static_cast<double>(count) * factor);
}

}  // namespace

split::ModelShape estimate_shape(const KnownModel& model) {
  const Dimensions& sizes = model.dimensions;
  MURMUR_ASSERT(sizes.layers > 0);
  const QuantRecipe recipe = recipe_of(model);
  const std::uint64_t table_weights = std::uint64_t{sizes.width} * sizes.vocabulary;
  const std::uint64_t output = scaled_bytes(table_weights, recipe.output.bytes_per_weight);
  const std::uint64_t table =
      sizes.has_own_output ? scaled_bytes(table_weights, recipe.table.bytes_per_weight) : 0;
  const split::ModelPart ends{output + table + sizes.lookup_bytes, {{recipe.output.type, output}}};
  MURMUR_ASSERT(ends.bytes < model.file_bytes);
  split::ModelPart layer{
      (model.file_bytes - ends.bytes) / sizes.layers, {}, sizes.cache.bytes / sizes.layers};
  layer.attention = sizes.cache.attention / sizes.layers;
  for (const QuantRecipe::Part& part : recipe.layer) {
    layer.read[part.format.type] = scaled_bytes(layer.bytes, part.share * sizes.read_share);
  }
  layer.state_bytes = sizes.state_bytes / sizes.layers;
  // A token reads the rest of a layer whole, and about as many bytes of its experts.
  const double dense = sizes.read_share < 1 ? sizes.read_share / 2 : 1;
  layer.expert_bytes = scaled_bytes(layer.bytes, 1 - dense);
  return {.layers = std::vector(sizes.layers, layer),
          .ends = ends,
          .width = sizes.width,
          .vocabulary = sizes.vocabulary,
          .extra_bytes = (1 + engine::kCheckpoints) * sizes.state_bytes,
          .share_of_experts = dense,
          .has_tied_output = !sizes.has_own_output};
}

}  // namespace murmur::models
