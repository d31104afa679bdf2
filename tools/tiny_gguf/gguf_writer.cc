#include "tiny_gguf/gguf_writer.h"

#include <algorithm>
#include <cstddef>

#include "base/overloaded.h"
#include "models/gguf/gguf_head.h"
#include "tiny_gguf/atomic_file.h"

namespace murmur::tiny_gguf {
namespace {

using models::GgufHead;

// The smallest amount that is buffered before a write.
constexpr std::size_t kChunkBytes = 1U << 20U;

/// Returns everything before the tensors' data, padded to the start of the data.
std::string header(const Gguf& gguf) {
  GgufHead head;
  for (const auto& entry : gguf.metadata) {
    const std::string& key = entry.first;
    std::visit(Overloaded{
                   [&](bool value) { head.add_truth(key, value); },
                   [&](std::uint32_t value) { head.add_number(key, value); },
                   [&](float value) { head.add_real(key, value); },
                   [&](const std::string& value) { head.add_text(key, value); },
                   [&](const std::vector<std::string>& values) { head.add_texts(key, values); },
                   [&](const std::vector<float>& values) { head.add_reals(key, values); },
                   [&](const std::vector<std::int32_t>& values) { head.add_integers(key, values); },
               },
               entry.second);
  }
  for (const Tensor& tensor : gguf.tensors) {
    head.add_tensor(tensor.name, static_cast<GgufHead::TensorType>(tensor.type), tensor.rows,
                    tensor.columns);
  }
  return head.bytes();
}

void append_data(const Tensor& tensor, AtomicFile& file) {
  std::vector<float> values(tensor.columns);
  std::string chunk;
  for (std::uint64_t row = 0; row < tensor.rows; ++row) {
    std::fill(values.begin(), values.end(), 0.0F);
    tensor.fill(row, values);
    append_row(tensor.type, values, chunk);
    if (chunk.size() >= kChunkBytes) {
      file.append(chunk);
      chunk.clear();
    }
  }
  file.append(chunk + GgufHead::padding(tensor_bytes(tensor)));
}

}  // namespace

std::uint64_t tensor_bytes(const Tensor& tensor) {
  return row_bytes(tensor.type, tensor.columns) * tensor.rows;
}

std::error_code write_gguf(const Gguf& gguf, const std::filesystem::path& path) {
  AtomicFile file(path);
  file.append(header(gguf));
  for (const Tensor& tensor : gguf.tensors) { append_data(tensor, file); }
  return file.commit();
}

}  // namespace murmur::tiny_gguf
