#pragma once

#include <ggml-backend-impl.h>
#include <ggml-backend.h>
#include <ggml-cpp.h>

#include <cstddef>
#include <cstdint>
#include <map>

namespace murmur::lend {

/// Rearranges matrices in ordinary memory for this processor's fastest kernels, as llama.cpp does
/// when it loads a model. A repacked matrix has the same size, and serves only for products.
class Repacker {
 public:
  Repacker();

  /// Returns whether the operation is a product whose first operand the kernels take repacked.
  [[nodiscard]] bool suits(ggml_tensor& operation) const;
  /// Makes ggml treat the data of the matrix as repacked. Requires an operation that suits().
  void mark(ggml_tensor& matrix) const;
  /// Marks the matrix and rearranges its data in place, with little extra memory.
  void repack(ggml_tensor& matrix) const;

 private:
  ggml_backend_dev_t processor_;
  /// ggml recognises repacked tensors by the type of their buffer. Null if it has no such type.
  ggml_backend_buffer_ptr marker_;
};

/// The processor and a limited amount of memory, as a backend for llama.cpp's RPC server.
///
/// A head cannot know which layout of weights suits this processor. So a matrix is repacked here,
/// when the first graph that uses it uses it only for products. The results then equal those of an
/// engine on this device. Reading such a matrix in any other way aborts the process.
class LentBackend {
 public:
  /// All buffers together get at most `memory_bytes`. They must be freed before this object.
  LentBackend(std::uint64_t memory_bytes, int threads);
  LentBackend(const LentBackend&) = delete;
  LentBackend& operator=(const LentBackend&) = delete;

  [[nodiscard]] ggml_backend_t get() { return &backend_; }

  /// Notes that the weights of one tensor will be written to this range, and returns its start.
  /// Returns null unless the range lies within one buffer.
  [[nodiscard]] char* place_for_weights(std::uint64_t address, std::size_t size);

 private:
  enum class Layout { Undecided, Plain, Repacked };
  struct Weights {
    std::size_t size = 0;
    Layout layout = Layout::Undecided;
  };
  using WeightsByAddress = std::map<std::uintptr_t, Weights>;  // the ranges do not overlap

  [[nodiscard]] ggml_backend_buffer_t allocate(std::size_t size);
  void release(ggml_backend_buffer_t buffer);
  void forget_weights(std::uintptr_t address, std::size_t size);
  [[nodiscard]] Weights* weights_of(const ggml_tensor* tensor);
  void keep_plain(const ggml_tensor* tensor);
  void choose_layouts(ggml_cgraph* graph);

  std::uint64_t memory_bytes_;
  std::uint64_t free_bytes_;
  ggml_backend_ptr processor_;
  Repacker repacker_;
  std::map<std::uintptr_t, ggml_backend_buffer_t> buffers_;  // by their address
  WeightsByAddress weights_;
  ggml_backend_buffer_i plain_buffer_{};  // the functions of the processor's own buffers
  ggml_backend_buffer_type buffer_type_{};
  ggml_backend_device device_{};
  ggml_backend backend_{};
};

}  // namespace murmur::lend
