#include "engine/gguf_shape.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "base/numbers.h"

namespace murmur::engine {
namespace {

constexpr std::uint64_t kLayersMax = 512;  // as in llama.cpp
constexpr std::uint64_t kCachedValueBytes = 2;

/// The rows of a layer's tensors, by their names within the layer.
using LayerRows = std::map<std::string_view, std::uint64_t>;

/// Returns the bytes that a layer keeps for a token. Hybrid models have layers without attention,
/// and layers of several sizes, which only their tensors show.
std::uint64_t cache_of_layer(const LayerRows& rows, std::uint64_t usual) {
  std::uint64_t values = 0;
  for (const char* name : {"attn_k.weight", "attn_v.weight", "attn_kv_a_mqa.weight"}) {
    if (const auto found = rows.find(name); found != rows.end()) { values += found->second; }
  }
  if (values > 0) { return values * kCachedValueBytes; }
  return rows.contains("attn_qkv.weight") && !rows.contains("ssm_a") ? usual : 0;
}

/// Takes "blk.N." from the front of a name and returns N. Returns `none` for another name.
std::size_t take_layer(std::string_view& name, std::size_t none) {
  constexpr std::string_view kPrefix = "blk.";
  if (!name.starts_with(kPrefix)) { return none; }
  std::string_view rest = name.substr(kPrefix.size());
  const std::size_t layer = take_leading<std::size_t>(rest).value_or(none);
  if (rest.empty() || layer >= none) { return none; }
  name = rest.substr(1);
  return layer;
}

/// Returns the path of a further file of a model, as llama.cpp names it.
std::string path_of_part(std::string first, std::uint64_t part) {
  constexpr std::string_view kFirst = "-00001-of-";
  constexpr std::size_t kDigits = 5;
  const std::size_t at = first.rfind(kFirst);
  if (at == std::string::npos) { return ""; }
  const std::string digits = std::to_string(part);
  return first.replace(at + 1 + kDigits - digits.size(), digits.size(), digits);
}

}  // namespace

split::ModelShape shape_of(const GgufSummary& summary, std::uint32_t slots) {
  const std::size_t layers = std::min(summary.layers, kLayersMax);
  split::ModelShape shape{.layers = std::vector<split::ModelPart>(layers), .width = summary.width};
  // They use the last two layers that have a cache: one with a window, and one without.
  if (summary.layers_sharing > 0) {
    shape.tied_layers =
        std::min<std::size_t>(std::min(summary.layers_sharing, kLayersMax) + 2, layers);
  }
  shape.share_of_experts = summary.share_of_experts;
  std::vector<LayerRows> rows(layers);
  const bool has_own_output = std::ranges::any_of(
      summary.tensors, [](const GgufTensor& tensor) { return tensor.name == "output.weight"; });
  for (const GgufTensor& tensor : summary.tensors) {
    std::string_view name = tensor.name;
    const std::size_t layer = take_layer(name, layers);
    split::ModelPart& part = layer < layers ? shape.layers[layer] : shape.ends;
    part.bytes += tensor.bytes;
    if (layer < layers) { rows[layer][name] = tensor.rows; }
    const bool is_words = name == "token_embd.weight";
    if (is_words) {
      shape.vocabulary = tensor.rows;
      shape.has_tied_output = !has_own_output;
    }
    // A token reads one row of a table, unless the table is the output layer too.
    if (name.ends_with("_embd.weight") && (has_own_output || !is_words)) { continue; }
    const bool is_experts = name.find("_exps.") != std::string_view::npos;
    const double share = is_experts ? summary.share_of_experts : 1;
    if (is_experts) { part.expert_bytes += tensor.bytes; }
    part.read[tensor.type] += static_cast<std::uint64_t>(static_cast<double>(tensor.bytes) * share);
  }
  for (std::size_t i = 0; i < layers; ++i) {
    shape.layers[i].cache_bytes = cache_of_layer(rows[i], summary.bytes_per_token / layers);
    const bool attends = shape.layers[i].cache_bytes > 0 || rows[i].contains("attn_q.weight");
    shape.layers[i].attention = attends ? summary.attention : 0;
    if (!rows[i].contains("ssm_a")) { continue; }
    shape.layers[i].state_bytes = summary.state_bytes;
    shape.layers[i].bytes += summary.state_bytes * slots;
    shape.extra_bytes += summary.state_bytes * slots * kCheckpoints;
  }
  return shape;
}

Result<split::ModelShape> read_shape(const std::string& path, std::uint32_t slots) {
  auto summary = check_gguf(path);
  if (!summary) { return summary.error(); }
  for (std::uint64_t part = 2; part <= summary->files; ++part) {
    const std::string further = path_of_part(path, part);
    if (further.empty()) { break; }  // the engine reports that
    const auto more = check_gguf(further);
    if (!more) { return more.error(); }
    summary->tensors.insert(summary->tensors.end(), more->tensors.begin(), more->tensors.end());
  }
  return shape_of(*summary, slots);
}

}  // namespace murmur::engine
