#pragma once

#include <ggml-cpu.h>
#include <ggml.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "plan.h"

namespace murmur::together {

/// The graph of one step of llama.cpp, seen as layers. Make it before any of it is computed.
class LayeredGraph {
 public:
  LayeredGraph(ggml_cgraph* graph, ggml_cplan* plan);

  /// Returns nothing if this is only a piece of a model's graph, as beside a GPU.
  [[nodiscard]] std::optional<Shape> shape() const;

  // These require a shape, with more layers than `layers.end`.

  /// Computes `layers`, and returns their result (Shape::result_bytes()). `input` has the
  /// activations of the layer before, if there is one. Returns nothing if it does not fit.
  [[nodiscard]] std::optional<std::string> result_of(Layers layers, std::string_view input) const;
  /// Returns whether another engine's result has the right size, and only finite numbers.
  [[nodiscard]] bool is_result(Layers layers, std::string_view result) const;
  /// Puts it into the cache. Requires is_result().
  void store(Layers layers, std::string_view result) const;
  /// Computes all that follows `layers`. Requires is_result(), and store() for all earlier layers.
  [[nodiscard]] ggml_status finish(Layers layers, std::string_view result) const;

 private:
  /// The places in the cache that one operation writes.
  struct Write {
    std::uint32_t layer = 0;
    const ggml_tensor* node = nullptr;
    std::vector<std::span<char>> rows;
    [[nodiscard]] std::size_t bytes() const { return rows.size() * rows.front().size(); }
  };

  [[nodiscard]] ggml_status compute(Layers layers, std::string_view input) const;

  ggml_cgraph* graph_;
  ggml_cplan* plan_;
  std::vector<ggml_tensor*> outputs_;  // of each layer
  std::vector<Write> writes_;
};

/// Computes a graph. A step that gives no token ends with its last write to the cache, which saves
/// most layers of a model whose last layers keep nothing, such as Gemma 4.
[[nodiscard]] ggml_status compute_what_counts(ggml_cgraph* graph, ggml_cplan* plan);

}  // namespace murmur::together
