#pragma once

#include <llama-cpp.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>

#include "base/time.h"
#include "graph.h"
#include "plan.h"

namespace murmur::together {

/// Returns a number of the model's architecture, such as ".expert_count"; 0 if its file has none.
[[nodiscard]] double metadata_number(const llama_model* weights, const char* suffix);

/// Returns the time to read a token at this position, relative to the first.
[[nodiscard]] double cost_at(const llama_model* weights, double position);

/// How fast this engine has read in its last minutes of work. Any thread may use it.
class Pace {
 public:
  /// Notes the time that some layers took for a step that began at `position`.
  void note(const llama_model* weights, Duration took, std::uint32_t layers, std::size_t tokens,
            std::uint32_t position);
  /// Returns Speed::layer_s at the beginning of a prompt. Requires note().
  [[nodiscard]] double layer_s();

 private:
  std::mutex mutex_;
  double seconds_ = 0;
  double work_ = 0;
};

/// The server's loaded model.
struct Model {
  llama_model* weights = nullptr;
  llama_context* context = nullptr;
  llama_context_params settings{};
  std::unique_ptr<Pace> pace = std::make_unique<Pace>();

  /// Returns a text that is equal for two engines only if they compute alike with one file.
  [[nodiscard]] std::string signature() const;
};

/// Returns whether a test has shown that this architecture gives equal results in parts.
[[nodiscard]] bool can_be_shared(const llama_model* weights);

/// A context of its own on the server's weights. It leaves the server's cache alone.
class Scratch {
 public:
  Scratch(const Model& model, std::uint32_t tokens, std::uint32_t streams);

  /// Returns null if there was no memory for it.
  [[nodiscard]] llama_context* context() const { return context_.get(); }
  /// Gives the graph for the next tokens to `use`. Returns false if that does, or was not called.
  [[nodiscard]] bool step(std::span<llama_token> tokens,
                          const std::function<bool(const LayeredGraph&)>& use) const;

 private:
  llama_context_ptr context_;
};

struct Measurement {
  Shape shape;
  double layer_s = 0;  ///< see Speed
};

/// Measures how fast this device reads now, in the time of about five tokens of a prompt. Returns
/// nothing if the model's graph cannot be computed in parts.
[[nodiscard]] std::optional<Measurement> measure(const Model& model);

}  // namespace murmur::together
