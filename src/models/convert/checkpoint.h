#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"
#include "base/result.h"

namespace murmur::models {

inline constexpr std::string_view kConfigFile = "config.json";
inline constexpr std::string_view kTokenizerFile = "tokenizer.json";
inline constexpr std::string_view kPoolingFile = "1_Pooling/config.json";
inline constexpr std::string_view kToolTemplateFile = "additional_chat_templates/tool_use.jinja";
inline constexpr std::string_view kShardIndexFile = "model.safetensors.index.json";
inline constexpr std::string_view kAdapterFile = "adapter_config.json";

/// Says what to do with a LoRA adapter, after the name of its folder or repository.
inline constexpr std::string_view kAdapterAdvice =
    " has a LoRA adapter, which Murmur cannot merge; merge it with PEFT's merge_and_unload(), save "
    "the result in a folder without adapter_config.json, and pull that";

/// Returns those of a repository's paths that a conversion reads: kConfigFile first, and the
/// weights last. Returns none if the configuration or the weights are missing.
[[nodiscard]] std::vector<std::string> checkpoint_among(std::vector<std::string> paths);

[[nodiscard]] inline bool is_weights_file(std::string_view path) {
  return path.ends_with(".safetensors");
}

/// A model on this disk, as Hugging Face's Transformers saves it.
struct Checkpoint {
  std::string name;
  std::map<std::string, std::string, std::less<>> paths;  ///< by the name in the repository

  /// Returns the bytes of a file other than the weights, or `otherwise` if there is no such file.
  [[nodiscard]] Result<std::string> read(std::string_view file,
                                         const char* otherwise = nullptr) const;
  /// Returns the files of the weights, without shards that an earlier save has left.
  [[nodiscard]] std::vector<std::string> weights() const;
};

/// Takes the next bytes of a file. An error ends the conversion, which returns it.
using WriteBytes = std::function<Result<void>(std::string_view bytes)>;

/// Returns a size from 1 to `most` that a configuration must have.
[[nodiscard]] std::uint32_t required_size(const openai::Field& field, std::uint32_t most);
/// Complains if a setting exists and is not this JSON.
void expect_setting(const openai::Field& field, std::string_view json);
/// Returns the reader's problem as an error about this file, if it has one.
[[nodiscard]] Result<void> problem_in(std::string_view file, const openai::JsonReader& reader);

}  // namespace murmur::models
