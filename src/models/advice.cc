#include "models/advice.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "base/mime.h"
#include "base/result.h"
#include "engine/gguf_shape.h"

namespace murmur::models {
namespace {

constexpr std::uint32_t kManyLanguages = 100;

/// Returns a key that is greater for the better choice.
auto merit_of(const Candidate& candidate, std::string_view language) {
  const bool keeps_up = candidate.is_modest && candidate.tokens_per_s >= kReadingTokensPerS &&
                        candidate.prompt_tokens_per_s >= kPromptTokensPerS;
  return std::tuple(has_language(candidate.known->claims, language), candidate.is_modest, keeps_up,
                    keeps_up ? candidate.known->quality : 0U, candidate.tokens_per_s);
}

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

Advice recommend(std::span<const Candidate> candidates, std::string_view language) {
  const Candidate* alone = nullptr;
  const Candidate* of_all = nullptr;
  for (const Candidate& candidate : candidates) {
    if (candidate.tokens_per_s <= 0) { continue; }
    const auto beats = [&](const Candidate* best) {
      return best == nullptr || merit_of(candidate, language) > merit_of(*best, language);
    };
    if (!candidate.is_split && beats(alone)) { alone = &candidate; }
    if (beats(of_all)) { of_all = &candidate; }
  }
  return {.device = alone == nullptr ? "" : alone->name,
          .cluster = of_all == alone ? "" : of_all->name};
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
      (model.file_bytes - ends.bytes) / sizes.layers, {}, sizes.cache_bytes / sizes.layers};
  for (const QuantRecipe::Part& part : recipe.layer) {
    layer.read[part.format.type] = scaled_bytes(layer.bytes, part.share * sizes.read_share);
  }
  return {.layers = std::vector(sizes.layers, layer),
          .ends = ends,
          .width = sizes.width,
          .vocabulary = sizes.vocabulary,
          .extra_bytes = (1 + engine::kCheckpoints) * sizes.state_bytes};
}

double prompt_speed(const KnownModel& model, double tokens_per_s) {
  // A prompt's tokens skip the output layer, and share each weight that is fetched.
  constexpr double kGainOfSharing = 3;
  const split::ModelShape shape = estimate_shape(model);
  const split::Speeds any{{0, 1.0}};
  const double in_output = split::seconds_for(shape.ends, any) * split::tokens_per_s(shape, any);
  return kGainOfSharing * tokens_per_s / (1 - in_output);
}

}  // namespace murmur::models
