#include "lend/lent_backend.h"

#include <ggml-backend-impl.h>
#include <ggml-cpu.h>

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

namespace murmur::lend {

Repacker::Repacker() : processor_(ggml_backend_reg_dev_get(ggml_backend_cpu_reg(), 0)) {
  const auto extra_types =
      reinterpret_cast<ggml_backend_dev_get_extra_bufts_t>(ggml_backend_reg_get_proc_address(
          ggml_backend_cpu_reg(), "ggml_backend_dev_get_extra_bufts"));
  for (ggml_backend_buffer_type_t* type = extra_types(processor_); *type != nullptr; ++type) {
    if (std::string_view(ggml_backend_buft_name(*type)) == "CPU_REPACK") {
      marker_.reset(ggml_backend_buft_alloc_buffer(*type, 1));
    }
  }
}

bool Repacker::suits(ggml_tensor& operation) const {
  const bool is_product = operation.op == GGML_OP_MUL_MAT || operation.op == GGML_OP_MUL_MAT_ID;
  if (!marker_ || !is_product) { return false; }
  ggml_backend_buffer* const own = std::exchange(operation.src[0]->buffer, marker_.get());
  const bool is_supported = ggml_backend_dev_supports_op(processor_, &operation);
  operation.src[0]->buffer = own;
  return is_supported;
}

void Repacker::mark(ggml_tensor& matrix) const {
  matrix.buffer = marker_.get();
  ggml_backend_buffer_init_tensor(matrix.buffer, &matrix);
}

void Repacker::repack(ggml_tensor& matrix) const {
  // Every layout interleaves groups of at most 16 rows, and leaves each group where it was.
  constexpr std::int64_t kRowsAtOnce = 64;
  mark(matrix);
  ggml_tensor slice = matrix;
  slice.ne[2] = slice.ne[3] = 1;
  std::string plain;
  for (std::int64_t row = 0; row < ggml_nrows(&matrix); row += kRowsAtOnce) {
    slice.ne[1] = std::min(kRowsAtOnce, ggml_nrows(&matrix) - row);
    slice.data = static_cast<char*>(matrix.data) + static_cast<std::size_t>(row) * matrix.nb[1];
    plain.assign(static_cast<const char*>(slice.data), ggml_nbytes(&slice));
    marker_->iface.set_tensor(marker_.get(), &slice, plain.data(), 0, plain.size());
  }
}

namespace {

LentBackend& owner(void* context) { return *static_cast<LentBackend*>(context); }

std::uintptr_t address_of(const void* data) { return reinterpret_cast<std::uintptr_t>(data); }

double in_mib(std::uint64_t bytes) { return static_cast<double>(bytes) / (1U << 20U); }

}  // namespace

LentBackend::LentBackend(std::uint64_t memory_bytes, int threads)
    : memory_bytes_(memory_bytes),
      free_bytes_(memory_bytes),
      processor_(ggml_backend_cpu_init()) {
  ggml_backend_cpu_set_n_threads(processor_.get(), threads);

  buffer_type_ = {
      .iface = ggml_backend_cpu_buffer_type()->iface, .device = &device_, .context = this};
  buffer_type_.iface.alloc_buffer = [](ggml_backend_buffer_type_t type, std::size_t size) {
    return owner(type->context).allocate(size);
  };

  device_.context = this;
  device_.iface.get_buffer_type = [](ggml_backend_dev_t device) {
    return &owner(device->context).buffer_type_;
  };
  device_.iface.get_memory = [](ggml_backend_dev_t device, std::size_t* free, std::size_t* total) {
    *free = owner(device->context).free_bytes_;
    *total = owner(device->context).memory_bytes_;
  };

  backend_.device = &device_;
  backend_.context = this;
  backend_.iface.graph_compute = [](ggml_backend_t backend, ggml_cgraph* graph) {
    owner(backend->context).choose_layouts(graph);
    return ggml_backend_graph_compute(owner(backend->context).processor_.get(), graph);
  };
}

ggml_backend_buffer_t LentBackend::allocate(std::size_t size) {
  if (size > free_bytes_) {
    std::fprintf(stderr, "the head asked for %.1f MiB, but only %.1f of the lent %.1f are left\n",
                 in_mib(size), in_mib(free_bytes_), in_mib(memory_bytes_));
    return nullptr;
  }
  ggml_backend_buffer* const buffer =
      ggml_backend_buft_alloc_buffer(ggml_backend_cpu_buffer_type(), size);
  if (buffer == nullptr) { return nullptr; }
  plain_buffer_ = buffer->iface;
  buffer->buft = &buffer_type_;
  buffer->iface.free_buffer = [](ggml_backend_buffer_t own) {
    owner(own->buft->context).release(own);
  };
  buffer->iface.get_tensor = [](ggml_backend_buffer_t own, const ggml_tensor* tensor, void* data,
                                std::size_t offset, std::size_t bytes) {
    LentBackend& self = owner(own->buft->context);
    self.keep_plain(tensor);
    self.plain_buffer_.get_tensor(own, tensor, data, offset, bytes);
  };
  free_bytes_ -= buffer->size;
  buffers_[address_of(ggml_backend_buffer_get_base(buffer))] = buffer;
  return buffer;
}

void LentBackend::release(ggml_backend_buffer_t buffer) {
  const std::uintptr_t address = address_of(ggml_backend_buffer_get_base(buffer));
  forget_weights(address, buffer->size);
  buffers_.erase(address);
  free_bytes_ += buffer->size;
  plain_buffer_.free_buffer(buffer);
}

void LentBackend::forget_weights(std::uintptr_t address, std::size_t size) {
  auto first = weights_.lower_bound(address);
  if (first != weights_.begin()) {
    const auto before = std::prev(first);
    if (before->first + before->second.size > address) { first = before; }
  }
  weights_.erase(first, weights_.lower_bound(address + size));
}

char* LentBackend::place_for_weights(std::uint64_t address, std::size_t size) {
  const auto after = buffers_.upper_bound(address);
  if (after == buffers_.begin()) { return nullptr; }
  const auto [start, buffer] = *std::prev(after);
  const std::size_t offset = address - start;
  if (offset > buffer->size || size > buffer->size - offset) { return nullptr; }
  forget_weights(address, size);
  weights_[address] = {.size = size};
  return static_cast<char*>(ggml_backend_buffer_get_base(buffer)) + offset;
}

/// Returns the weights in which the tensor's data begins, or null.
LentBackend::Weights* LentBackend::weights_of(const ggml_tensor* tensor) {
  if (tensor == nullptr) { return nullptr; }
  const auto after = weights_.upper_bound(address_of(tensor->data));
  if (after == weights_.begin()) { return nullptr; }
  auto& [start, weights] = *std::prev(after);
  return address_of(tensor->data) - start < weights.size ? &weights : nullptr;
}

void LentBackend::keep_plain(const ggml_tensor* tensor) {
  Weights* const weights = weights_of(tensor);
  if (weights == nullptr) { return; }
  if (weights->layout == Layout::Repacked) {
    GGML_ABORT("the head needs %s as it was sent, but it is repacked for products", tensor->name);
  }
  weights->layout = Layout::Plain;
}

void LentBackend::choose_layouts(ggml_cgraph* graph) {
  const int count = ggml_graph_n_nodes(graph);
  for (int i = 0; i < count; ++i) {
    ggml_tensor& node = *ggml_graph_node(graph, i);
    const ggml_tensor* const matrix = node.src[0];
    const Weights* const weights = weights_of(matrix);
    const bool may_repack = weights != nullptr && matrix->view_src == nullptr &&
                            ggml_is_contiguous(matrix) && ggml_nbytes(matrix) == weights->size &&
                            repacker_.suits(node);
    for (int operand = may_repack ? 1 : 0; operand < GGML_MAX_SRC; ++operand) {
      keep_plain(node.src[operand]);
    }
  }
  for (int i = 0; i < count; ++i) {
    ggml_tensor* const matrix = ggml_graph_node(graph, i)->src[0];
    Weights* const weights = weights_of(matrix);
    if (weights == nullptr || weights->layout == Layout::Plain) { continue; }
    if (weights->layout == Layout::Undecided) { repacker_.repack(*matrix); }
    weights->layout = Layout::Repacked;
    repacker_.mark(*matrix);
  }
}

}  // namespace murmur::lend
