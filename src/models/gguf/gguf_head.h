#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::models {

/// Writes the part of a GGUF file before its weights: metadata and the table of tensors. Format:
/// github.com/ggml-org/ggml/blob/master/docs/gguf.md, version 3.
class GgufHead {
 public:
  /// ggml has the same numbers.
  enum class TensorType : std::uint32_t { F32 = 0, F16 = 1, Q8 = 8, BF16 = 30 };

  void add_number(std::string_view key, std::uint32_t number);
  void add_real(std::string_view key, float number);
  void add_truth(std::string_view key, bool truth);
  void add_text(std::string_view key, std::string_view text);
  void add_bytes(std::string_view key, std::string_view bytes);
  void add_texts(std::string_view key, const std::vector<std::string>& texts);
  void add_reals(std::string_view key, const std::vector<float>& numbers);
  void add_integers(std::string_view key, const std::vector<std::int32_t>& numbers);
  /// Lists a matrix, or with one row a vector. The weights must follow the head in this order, and
  /// those of each tensor must end with padding().
  void add_tensor(std::string_view name, TensorType type, std::uint64_t rows,
                  std::uint64_t columns);

  [[nodiscard]] std::string bytes() const;
  /// Returns the zeros that follow a part of the file with this size.
  [[nodiscard]] static std::string padding(std::uint64_t bytes);

 private:
  enum class ValueType : std::uint32_t;
  void begin_entry(std::string_view key, ValueType type);
  void begin_list(std::string_view key, ValueType type, std::uint64_t count);

  std::string entries_;
  std::uint64_t entry_count_ = 0;
  std::string tensors_;
  std::uint64_t tensor_count_ = 0;
  std::uint64_t data_bytes_ = 0;
};

// The kinds of tokens. llama.cpp and SentencePiece number them alike.
inline constexpr std::int32_t kNormalToken = 1;
inline constexpr std::int32_t kUnknownToken = 2;
inline constexpr std::int32_t kControlToken = 3;
inline constexpr std::int32_t kAddedToken = 4;
inline constexpr std::int32_t kUnusedToken = 5;
inline constexpr std::int32_t kByteToken = 6;

// The formats in which files store weights. All are little-endian, as are the supported processors.

/// Converts from IEEE 754's 16-bit format.
[[nodiscard]] float from_half(std::uint16_t bits);
/// Converts to that format; rounds to the nearest, and stops at its largest finite number.
[[nodiscard]] std::uint16_t to_half(float number);

[[nodiscard]] std::string to_f32(std::span<const float> weights);

/// Q8_0 stores this many weights in a block: a scale in 16 bits, and a byte for each.
inline constexpr std::size_t kQ8BlockValues = 32;
inline constexpr std::size_t kQ8BlockBytes = 2 + kQ8BlockValues;

/// Returns the weights in ggml's Q8_0. Requires whole blocks of finite numbers.
[[nodiscard]] std::string to_q8(std::span<const float> weights);

}  // namespace murmur::models
