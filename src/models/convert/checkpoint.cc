#include "models/convert/checkpoint.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "base/text.h"
#include "models/names.h"
#include "platform/files.h"

namespace murmur::models {

std::vector<std::string> checkpoint_among(std::vector<std::string> paths) {
  constexpr auto kSingleFiles = std::to_array<std::string_view>(
      {kConfigFile, kTokenizerFile, kPoolingFile, "tokenizer.model", "tokenizer_config.json",
       "chat_template.jinja", kToolTemplateFile, "generation_config.json", kAdapterFile,
       kShardIndexFile, "model.safetensors"});
  std::ranges::sort(paths);
  std::vector<std::string> files;
  for (const std::string_view file : kSingleFiles) {
    if (std::ranges::binary_search(paths, std::string(file))) { files.emplace_back(file); }
  }
  if (files.empty() || files.front() != kConfigFile) { return {}; }
  if (is_weights_file(files.back())) { return files; }
  // Other names, such as consolidated.safetensors, are further copies in other layouts.
  std::ranges::copy_if(paths, std::back_inserter(files), [](const std::string& path) {
    return path.starts_with("model") && path.find("-of-") != std::string::npos &&
           is_weights_file(path) && is_model_name(path);
  });
  return is_weights_file(files.back()) ? files : std::vector<std::string>();
}

Result<std::string> Checkpoint::read(std::string_view file, const char* otherwise) const {
  constexpr std::size_t kBytesMax = 64U << 20U;
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  const auto found = paths.find(file);
  if (found == paths.end()) {
    if (otherwise == nullptr) { return Error{"it has no " + std::string(file)}; }
    return Result<std::string>(boost::system::in_place_value, otherwise);
  }
  auto bytes = read_file(found->second, kBytesMax);
  if (bytes && bytes->starts_with(kByteOrderMark)) { bytes->erase(0, kByteOrderMark.size()); }
  return bytes;
}

std::vector<std::string> Checkpoint::weights() const {
  const Result<std::string> index = read(kShardIndexFile, "");
  const auto is_used = [&](const std::string& file) {
    return !index || index->empty() || file == "model.safetensors" ||
           index->find('"' + file + '"') != std::string::npos;
  };
  std::vector<std::string> shards;
  for (const auto& [file, path] : paths) {
    if (is_weights_file(file) && is_used(file)) { shards.push_back(path); }
  }
  return shards;
}

std::uint32_t required_size(const openai::Field& field, std::uint32_t most) {
  if (!field.exists()) { field.complain("is missing"); }
  return static_cast<std::uint32_t>(field.whole_number(1, most).value_or(1));
}

void expect_setting(const openai::Field& field, std::string_view json) {
  if (!field.exists() || field.json() == json) { return; }
  std::string value(json);
  std::erase(value, '"');
  field.complain("must be " + value);
}

Result<void> problem_in(std::string_view file, const openai::JsonReader& reader) {
  const auto& problem = reader.problem();
  if (!problem) { return {}; }
  return Error{"in its " + std::string(file) + ", " + printable(problem->message)};
}

}  // namespace murmur::models
