#pragma once

#include <cstdint>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace murmur::models {

/// Reads the weights in a safetensors file, a few at a time. Errors do not name the file. Format:
/// github.com/huggingface/safetensors.
class Safetensors {
 public:
  enum class Type { F32, F16, BF16, Other };
  struct Tensor {
    Type type = Type::Other;
    std::vector<std::uint64_t> shape;  ///< rows first
    std::uint64_t offset = 0;          ///< in the file; all its values are inside the file
  };

  [[nodiscard]] static Result<Safetensors> open(const std::string& path);

  /// Returns the tensor of floating-point numbers with this name and shape.
  [[nodiscard]] Result<Tensor> find(const std::string& name,
                                    const std::vector<std::uint64_t>& shape) const;
  /// Returns `count` of its values from the one at `first`, which must exist. All are finite.
  [[nodiscard]] Result<std::vector<float>> read(const Tensor& tensor, std::uint64_t first,
                                                std::size_t count);

 private:
  std::ifstream file_;
  std::map<std::string, Tensor> tensors_;
};

}  // namespace murmur::models
