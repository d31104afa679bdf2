#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "engine/gguf_check.h"
#include "models/file_pull.h"
#include "models/pull_plan.h"
#include "models/store.h"

namespace murmur::models {

/// The kind and the sizes of an encoder. All sizes are at least 1.
struct EncoderConfig {
  bool is_roberta = false;  ///< XLM-RoBERTa; otherwise BERT
  /// Rank: a cross-encoder. Otherwise it makes embeddings, and has no classifier.
  engine::Pooling pooling = engine::Pooling::Rank;
  std::uint32_t layers = 0;
  std::uint32_t width = 0;
  std::uint32_t inner_width = 0;  ///< of the feed-forward networks
  std::uint32_t heads = 0;
  std::uint32_t tokens = 0;
  std::uint32_t token_types = 0;
  std::uint32_t positions = 0;
  std::uint32_t first_position = 0;  ///< RoBERTa leaves those before it unused
  float norm_epsilon = 0;
};

/// Reads the config.json of Hugging Face's Transformers. The error says why the model is not a
/// cross-encoder that can be converted.
[[nodiscard]] Result<EncoderConfig> parse_encoder_config(std::string_view json);

/// The quant of a converted model.
inline constexpr std::string_view kConvertedQuant = "Q8_0";

/// A cross-encoder as Hugging Face's Transformers saves it.
struct EncoderCheckpoint {
  std::string name;
  EncoderConfig config;
  std::string tokenizer;     ///< the text of tokenizer.json
  std::string weights_path;  ///< of model.safetensors
};

/// Takes the next bytes of a file. An error ends the conversion, which returns it.
using WriteBytes = std::function<Result<void>(std::string_view bytes)>;

/// Writes the checkpoint as a GGUF reranker. Holds only the vocabulary and a few rows of weights in
/// memory. The error says what is wrong with the checkpoint.
[[nodiscard]] Result<void> convert_cross_encoder(const EncoderCheckpoint& checkpoint,
                                                 const WriteBytes& write);

/// Makes a model's file of the checkpoint that a pull has loaded into parts. It deletes the parts
/// when they are converted or prove unusable. The caller must hold the model's lock.
class Conversion {
 public:
  /// Requires a plan that converts.
  Conversion(const Store& store, const PullPlan& plan);

  /// Checks that the model can be converted. Needs only the first file.
  [[nodiscard]] Result<void> read_config();
  /// Writes the complete file. Requires read_config(). Stops if `go_on` returns false.
  [[nodiscard]] Result<ManifestFile> convert(const std::function<bool()>& go_on);

 private:
  [[nodiscard]] Result<void> write_into(PartFile& part, const std::function<bool()>& go_on);
  /// Deletes the parts, and returns the error for the user.
  [[nodiscard]] Error refuse(const Error& why);
  void discard_sources();

  std::string repo_;
  std::string path_;                  // of the model's file
  std::vector<std::string> sources_;  // without ".part", in the order of kCheckpointFiles
  EncoderCheckpoint checkpoint_;
};

}  // namespace murmur::models
