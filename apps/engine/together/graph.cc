#include "graph.h"

#include <ggml-backend.h>
#include <ggml-impl.h>

#include <algorithm>
#include <cstring>
#include <ranges>
#include <unordered_set>

#include "base/numbers.h"
#include "engine_threads.h"

namespace murmur::together {
namespace {

std::span<ggml_tensor*> nodes_of(ggml_cgraph* graph) {
  return {graph->nodes, static_cast<std::size_t>(graph->n_nodes)};
}

std::string_view name_of(const ggml_tensor* tensor) { return ggml_get_name(tensor); }

/// Returns whether an operation changes memory that outlasts the step.
bool changes_cache(const ggml_tensor* node) {
  return node->view_src != nullptr && !ggml_op_is_empty(node->op) && !ggml_is_empty(node) &&
         ggml_backend_buffer_get_usage(node->view_src->buffer) != GGML_BACKEND_BUFFER_USAGE_COMPUTE;
}

bool is_output(const ggml_tensor* node) {
  return (node->flags & GGML_TENSOR_FLAG_OUTPUT) != 0 && !ggml_is_empty(node);
}

/// Returns the layer whose cache an operation changes. A cache has a name such as "cache_k_l7".
std::optional<std::uint32_t> cache_layer(const ggml_tensor* node) {
  if (!changes_cache(node)) { return std::nullopt; }
  const std::string_view name = name_of(node->view_src);
  return as_number<std::uint32_t>(name.substr(name.rfind('l') + 1));
}

/// Returns whether a write to the cache replaces a recurrent state, instead of adding tokens.
bool writes_state(const ggml_tensor* node) {
  return node->op == GGML_OP_CPY ||
         (node->op == GGML_OP_SET_ROWS && node->src[1]->type == GGML_TYPE_I32);
}

std::vector<std::span<char>> rows_written_by(const ggml_tensor* node) {
  char* const cache = static_cast<char*>(node->data);
  // The rows after the first are earlier states, which serve only to take guesses back.
  if (writes_state(node)) { return {{cache, std::min(ggml_nbytes(node), node->view_src->nb[1])}}; }
  std::vector<std::span<char>> rows;
  if (node->op != GGML_OP_SET_ROWS) { return rows; }
  const ggml_tensor* const indices = node->src[1];
  for (const std::uint64_t row : std::span(static_cast<const std::uint64_t*>(indices->data),
                                           ggml_nbytes(indices) / sizeof(std::uint64_t))) {
    rows.emplace_back(cache + (row * node->nb[1]), ggml_row_size(node->type, node->ne[0]));
  }
  return rows;
}

/// Removes a tensor's bytes from `rest`. Returns whether they were there, and finite.
bool take_numbers(std::string_view& rest, ggml_type type, std::size_t bytes) {
  if (rest.size() < bytes || !ggml_validate_row_data(type, rest.data(), bytes)) { return false; }
  rest.remove_prefix(bytes);
  return true;
}

ggml_status compute_nodes(ggml_cgraph* graph, ggml_cplan* plan, std::span<ggml_tensor*> nodes) {
  ggml_cgraph part = ggml_graph_view(graph, 0, static_cast<int>(nodes.size()));
  part.nodes = nodes.data();
  return compute_on_free_cores(&part, plan);
}

}  // namespace

LayeredGraph::LayeredGraph(ggml_cgraph* graph, ggml_cplan* plan) : graph_(graph), plan_(plan) {
  for (ggml_tensor* const node : nodes_of(graph)) {
    if (name_of(node) == "l_out-" + std::to_string(outputs_.size())) { outputs_.push_back(node); }
    if (const auto layer = cache_layer(node)) {
      writes_.push_back({*layer, node, rows_written_by(node)});
    }
  }
  std::erase_if(writes_, [](const Write& it) { return it.rows.empty(); });
}

std::optional<Shape> LayeredGraph::shape() const {
  if (outputs_.size() < 2 || name_of(nodes_of(graph_).back()) != "result_output") {
    return std::nullopt;
  }
  const auto tokens = static_cast<std::size_t>(ggml_nrows(outputs_.front()));
  if (tokens == 0) { return std::nullopt; }
  Shape shape{.activation_bytes = ggml_nbytes(outputs_.front()) / tokens};
  for (const Write& write : writes_) {
    shape.layers.resize(std::max(shape.count(), write.layer + 1));
    if (writes_state(write.node)) {
      shape.layers[write.layer].state_bytes += write.bytes();
    } else {
      shape.layers[write.layer].token_bytes += write.bytes() / tokens;
    }
  }
  if (shape.count() < 2 || shape.count() > outputs_.size()) { return std::nullopt; }
  return shape;
}

/// Chooses the operations by what depends on them, since some inputs go to every layer. Their
/// memory is reused, so `input` goes in just when its own operation would have run.
ggml_status LayeredGraph::compute(Layers layers, std::string_view input) const {
  ggml_tensor* const entry = layers.begin > 0 ? outputs_.at(layers.begin - 1) : nullptr;
  const bool is_rest = layers.end >= outputs_.size();
  std::unordered_set<const ggml_tensor*> needed;
  if (!is_rest) { needed.insert(outputs_.at(layers.end - 1)); }
  std::vector<ggml_tensor*> nodes;
  for (ggml_tensor* const node : std::views::reverse(nodes_of(graph_))) {
    const auto layer = cache_layer(node);
    if (needed.contains(node) || (layer && layers.has(*layer)) || (is_rest && is_output(node))) {
      nodes.push_back(node);
      if (node != entry) { needed.insert(std::begin(node->src), std::end(node->src)); }
    }
  }
  std::ranges::reverse(nodes);
  const auto cut = std::ranges::find(nodes, entry);
  const ggml_status status = compute_nodes(graph_, plan_, {nodes.begin(), cut});
  if (cut == nodes.end() || status != GGML_STATUS_SUCCESS) { return status; }
  std::memcpy((*cut)->data, input.data(), ggml_nbytes(*cut));
  return compute_nodes(graph_, plan_, {cut + 1, nodes.end()});
}

std::optional<std::string> LayeredGraph::result_of(Layers layers, std::string_view input) const {
  const bool has_input = layers.begin == 0 || is_result({layers.begin, layers.begin}, input);
  if (!has_input || compute(layers, input) != GGML_STATUS_SUCCESS) { return std::nullopt; }
  const ggml_tensor* const output = outputs_.at(layers.end - 1);
  std::string result(static_cast<const char*>(output->data), ggml_nbytes(output));
  for (const Write& write : writes_) {
    if (!layers.has(write.layer)) { continue; }
    for (const std::span<char> row : write.rows) { result.append(row.data(), row.size()); }
  }
  return result;
}

bool LayeredGraph::is_result(Layers layers, std::string_view result) const {
  const ggml_tensor* const output = outputs_.at(layers.end - 1);
  const auto is_there = [&](const Write& it) {
    return !layers.has(it.layer) || take_numbers(result, it.node->type, it.bytes());
  };
  return take_numbers(result, output->type, ggml_nbytes(output)) &&
         std::ranges::all_of(writes_, is_there) && result.empty();
}

void LayeredGraph::store(Layers layers, std::string_view result) const {
  std::size_t at = ggml_nbytes(outputs_.at(layers.end - 1));
  for (const Write& write : writes_) {
    if (!layers.has(write.layer)) { continue; }
    for (const std::span<char> row : write.rows) { at += result.copy(row.data(), row.size(), at); }
  }
}

ggml_status LayeredGraph::finish(Layers layers, std::string_view result) const {
  return compute({layers.end, UINT32_MAX}, result);
}

ggml_status compute_what_counts(ggml_cgraph* graph, ggml_cplan* plan) {
  std::span<ggml_tensor*> nodes = nodes_of(graph);
  if (!nodes.empty() && name_of(nodes.back()) == "result_output" && ggml_is_empty(nodes.back())) {
    while (!nodes.empty() && !changes_cache(nodes.back()) && !is_output(nodes.back())) {
      nodes = nodes.first(nodes.size() - 1);
    }
  }
  return compute_nodes(graph, plan, nodes);
}

}  // namespace murmur::together
