#include "models/advice.h"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>
#include <vector>

#include "base/mime.h"
#include "engine/gguf_shape.h"
#include "engine/quants.h"
#include "models/names.h"

namespace murmur::models {
namespace {

constexpr std::uint32_t kManyLanguages = 100;

}  // namespace

std::vector<std::string> codes_in(std::string_view list) {
  std::vector<std::string> codes;
  while (!list.empty()) { codes.emplace_back(take_before(list, " ")); }
  return codes;
}

bool has_language(const Claims& claims, std::string_view languages) {
  const std::vector<std::string> named = codes_in(claims.languages);
  const auto is_named = [&](const auto& it) { return std::ranges::count(named, it) > 0; };
  return claims.language_count >= kManyLanguages || named.empty() ||
         (!languages.empty() && std::ranges::all_of(codes_in(languages), is_named));
}

namespace {

/// A way to store weights, as ggml numbers it.
struct WeightFormat {
  split::WeightType type;
  double bytes_per_weight;
};
constexpr WeightFormat kFormatF16{1, 2};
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

/// Any other quant counts like Q4_K_M.
QuantRecipe recipe_of(std::string_view quant, const Dimensions& sizes) {
  if (quant.ends_with("F16")) { return {kFormatF16, kFormatF16, {{kFormatF16, 1}}}; }
  if (quant == "Q8_0") { return {kFormatQ80, kFormatQ80, {{kFormatQ80, 1}}}; }
  if (quant == "Q6_K") { return {kFormatQ6K, kFormatQ6K, {{kFormatQ6K, 1}}}; }
  if (quant == "Q5_K_M") {
    return {kFormatQ5K, kFormatQ6K, {{kFormatQ5K, 0.8}, {kFormatQ6K, 0.2}}};
  }
  if (quant == "Q4_0") { return {kFormatQ40, kFormatQ80, {{kFormatQ40, 1}}}; }
  constexpr std::uint32_t kBlockWeights = 256;  // other rows can't have a K format
  if (sizes.width % kBlockWeights != 0) {
    return {kFormatQ50, kFormatQ80, {{kFormatQ50, 0.7}, {kFormatQ6K, 0.18}, {kFormatQ4K, 0.12}}};
  }
  if (sizes.state_bytes > 0) {  // the recurrent layers' largest matrices are finer
    return {kFormatQ4K, kFormatQ6K, {{kFormatQ4K, 0.61}, {kFormatQ5K, 0.24}, {kFormatQ6K, 0.15}}};
  }
  return {kFormatQ4K, kFormatQ6K, {{kFormatQ4K, 0.8}, {kFormatQ6K, 0.2}}};
}

std::uint64_t scaled_bytes(std::uint64_t count, double factor) {
  return static_cast<std::uint64_t>(static_cast<double>(count) * factor);
}

double bytes_per_weight(std::string_view quant) {
  double weights = 0;
  for (const auto& it : recipe_of(quant, {}).layer) {
    weights += it.share / it.format.bytes_per_weight;
  }
  return 1 / weights;
}

/// Returns those of a dense model, whose layers have 12 * width^2 weights and are 128 times as wide
/// as they are many.
Dimensions usual_dimensions(std::uint64_t parameters) {
  const double layers = std::cbrt(static_cast<double>(parameters) / (12 * 128 * 128));
  const auto count = static_cast<std::uint32_t>(std::clamp(layers, 1.0, 512.0));
  return {.layers = count,
          .width = (count + 1) / 2 * 256,
          .cache_bytes = std::uint64_t{count} * 8 * 128 * 2 * 2,
          .attention = std::uint64_t{count} * count * 128 * 2};
}

}  // namespace

std::uint64_t parameters_in(std::uint64_t file_bytes, std::string_view quant) {
  return scaled_bytes(file_bytes, 1 / bytes_per_weight(quant));
}

std::uint32_t quality_by_size(std::uint64_t parameters, std::span<const KnownModel> models) {
  std::uint32_t below = 0;
  for (const KnownModel& it : models) {
    if (it.parameters < parameters / 10 * 9) { below = std::max(below, it.quality); }
  }
  return below + 1;
}

std::optional<KnownModel> figures_of(const std::string& path) {
  const auto head = engine::check_gguf(path);
  if (!head || !head->accessory.empty() || head->is_reranker ||
      head->pooling != engine::Pooling::None) {
    return std::nullopt;
  }
  const auto shape = head->files > 1 ? engine::read_shape(path) : engine::shape_of(*head);
  if (!shape || shape->layers.empty()) { return std::nullopt; }
  KnownModel it{.name = planned_name(stem_of(base_name(path))),
                .parameters = head->parameters * head->files,
                .dimensions = {head->architecture, static_cast<std::uint32_t>(shape->layers.size()),
                               static_cast<std::uint32_t>(shape->width),
                               static_cast<std::uint32_t>(shape->vocabulary)},
                .projector_bytes = head->projector_bytes};
  for (const engine::Quant& quant : engine::kQuants) {
    if (std::cmp_equal(quant.file_type, head->file_type)) { it.quant = quant.name; }
  }
  Dimensions& sizes = it.dimensions;
  double idle = 0;
  for (const split::ModelPart& layer : shape->layers) {
    it.file_bytes += layer.bytes - layer.state_bytes;
    idle += static_cast<double>(layer.expert_bytes) * (1 - shape->share_of_experts);
    sizes.cache_bytes += layer.cache_bytes;
    sizes.attention += layer.attention;
    sizes.state_bytes += layer.state_bytes;
  }
  sizes.read_share = 1 - (idle / static_cast<double>(it.file_bytes + 1));
  sizes.has_own_output = !shape->has_tied_output;
  for (const engine::GgufTensor& tensor : head->tensors) {
    if (tensor.name == "per_layer_token_embd.weight") { sizes.lookup_bytes = tensor.bytes; }
  }
  it.file_bytes += shape->ends.bytes;
  return it;
}

KnownModel figures_by_size(std::string_view name, std::uint64_t parameters) {
  return {.name = std::string(name),
          .file_bytes = scaled_bytes(parameters, bytes_per_weight("Q4_K_M")),
          .parameters = parameters};
}

KnownModel judged(KnownModel figures) {
  const auto layout = [](const KnownModel& it) {
    const Dimensions& sizes = it.dimensions;
    return std::tie(sizes.architecture, sizes.layers, sizes.width, sizes.vocabulary);
  };
  const KnownModel* like = known_like(figures.name);
  const auto twin = std::ranges::find(catalogue(), layout(figures), layout);
  if (like == nullptr && twin != catalogue().end() && figures.dimensions.layers > 0) {
    like = &*twin;
  }
  figures.quality = like ? like->quality : quality_by_size(figures.parameters, catalogue());
  figures.claims = like ? like->claims : Claims();
  figures.guesser = like ? like->guesser : "";
  return figures;
}

split::ModelShape estimate_shape(const KnownModel& model) {
  const Dimensions sizes =
      model.dimensions.layers > 0 ? model.dimensions : usual_dimensions(model.parameters);
  const QuantRecipe recipe = recipe_of(model.quant, sizes);
  const std::uint64_t table_weights = std::uint64_t{sizes.width} * sizes.vocabulary;
  const std::uint64_t output = scaled_bytes(table_weights, recipe.output.bytes_per_weight);
  const std::uint64_t table =
      sizes.has_own_output ? scaled_bytes(table_weights, recipe.table.bytes_per_weight) : 0;
  const split::ModelPart ends{output + table + sizes.lookup_bytes, {{recipe.output.type, output}}};
  const std::uint64_t in_layers = model.file_bytes - std::min(model.file_bytes, ends.bytes);
  split::ModelPart layer{in_layers / sizes.layers, {}, sizes.cache_bytes / sizes.layers};
  layer.attention = sizes.attention / sizes.layers;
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
