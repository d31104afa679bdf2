#pragma once

#include <array>
#include <cstdint>
#include <istream>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::engine {

/// How a model for embeddings or reranking combines the vectors of all its tokens into one.
enum class Pooling : std::uint8_t { None, Mean, First, Last, Rank };  // as llama.cpp numbers them

/// An entry in a file's table of tensors.
struct GgufTensor {
  std::string name;
  std::uint32_t type = 0;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;
};

/// The metadata of a model file.
struct GgufSummary {
  std::string name;  ///< general.name, or empty
  std::string architecture;
  std::uint64_t context_tokens = 0;  ///< the context that the model was trained for; 0: unknown
  std::uint64_t parameters = 0;      ///< in this file; a split model has more in its other files
  std::uint64_t bytes = 0;           ///< of its tensors, in all its files if they are alike
  /// The most memory that a token of the context takes: keys and values of all layers in 16 bits.
  std::uint64_t bytes_per_token = 0;
  Pooling pooling = Pooling::None;   ///< None: it generates text
  /// It scores texts. Some files say so only by their classifier, and have no pooling.
  bool is_reranker = false;
  bool has_chat_template = false;
  /// Some layers keep one state for all tokens so far (Mamba, RWKV and hybrids of them), so the
  /// engine cannot take back the end of a prompt that it has read.
  bool is_recurrent = false;
  /// The kind of a file that is not a model by itself: "an image projector". Empty: a model.
  std::string accessory;
  /// Prompt templates that come with the model, because it was trained with them:
  /// murmur.aggregate_template and murmur.select_template (answers/prompt/prompt_template.h).
  /// Empty: the defaults.
  std::string aggregate_template;
  std::string select_template;
  bool has_temperature = false;  ///< llama.cpp takes it if a request has none
  /// The path of the projector beside it, with which it sees; empty: there is none.
  std::string projector;
  std::string doubtful_projector;  ///< one beside it that may be another model's
  std::uint64_t projector_bytes = 0;
  std::uint64_t file_type = 0;  ///< see quants.h

  // For gguf_shape.h.
  std::uint64_t files = 1;
  std::uint64_t layers = 0;
  std::uint64_t width = 0;          ///< of a projector: that of the models that it fits
  std::uint64_t state_bytes = 0;    ///< of one state-space layer, for each slot
  std::uint64_t attention = 0;      ///< of one layer, as in split::ModelPart
  std::uint64_t head_size = 0;      ///< divides that of the keys and that of the values
  double share_of_experts = 1;      ///< that a token uses
  std::uint64_t layers_sharing = 0;  ///< the last ones, which use the cache of earlier layers
  bool has_sliding_window = false;  ///< some layers may then need less than `bytes_per_token` says
  std::vector<GgufTensor> tensors;  ///< in this file
};

inline constexpr std::string_view kProjectorPrefix = "mmproj-";
/// Returns the name of a model's projector, as llama.cpp's converter names it.
[[nodiscard]] inline std::string projector_file(std::string_view model) {
  return std::string(kProjectorPrefix).append(model).append(".gguf");
}

/// Checks that a file is a complete GGUF model that the engine can probably load. Reads only the
/// head (metadata and the table of tensors) and compares the resulting size with the file's, so it
/// takes milliseconds. The error is one line that names the file, the problem and the remedy.
[[nodiscard]] Result<GgufSummary> check_gguf(const std::string& path);

/// Checks `size` bytes from `in`. The error does not name a file. Hostile counts and lengths cost
/// no memory or time beyond the size of the input. Format:
/// github.com/ggml-org/ggml/blob/master/docs/gguf.md, versions 2 and 3.
[[nodiscard]] Result<GgufSummary> parse_gguf(std::istream& in, std::uint64_t size);

/// Returns the size of a value of the metadata with a fixed size; 0 for other types.
[[nodiscard]] constexpr std::uint64_t gguf_value_bytes(std::uint32_t type) {
  constexpr std::array<std::uint8_t, 13> kBytes = {1, 1, 2, 2, 4, 4, 4, 1, 0, 0, 8, 8, 8};
  return type < kBytes.size() ? kBytes[type] : 0;
}

/// Reads little-endian values from a stream of known size. A read beyond the end fails, and so do
/// all later ones; check failed() once after a group of reads. A failed read returns zero.
class GgufReader {
 public:
  GgufReader(std::istream& in, std::uint64_t size) : in_(in), size_(size) {}

  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] std::uint64_t position() const { return position_; }
  [[nodiscard]] std::uint64_t remaining() const { return failed_ ? 0 : size_ - position_; }

  template <class Integer>
  [[nodiscard]] Integer number() {
    std::array<char, sizeof(Integer)> bytes{};
    if (!take(bytes.size())) { return 0; }
    in_.read(bytes.data(), bytes.size());
    failed_ = !in_;
    Integer value = 0;
    for (std::size_t i = bytes.size(); i > 0; --i) {
      value = static_cast<Integer>((std::uint64_t{value} << 8U) |
                                   static_cast<unsigned char>(bytes[i - 1]));
    }
    return failed_ ? Integer{0} : value;
  }

  /// Reads a string that is preceded by its length. Keeps only the first `bytes_max` bytes of a
  /// longer one.
  [[nodiscard]] std::string string(std::size_t bytes_max);

  void skip(std::uint64_t bytes);

 private:
  [[nodiscard]] bool take(std::uint64_t bytes) {
    failed_ = failed_ || bytes > size_ - position_;
    if (!failed_) { position_ += bytes; }
    return !failed_;
  }

  std::istream& in_;
  std::uint64_t size_;
  std::uint64_t position_ = 0;
  bool failed_ = false;
};

}  // namespace murmur::engine
