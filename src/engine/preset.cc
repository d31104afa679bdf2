#include "engine/preset.h"

#include <filesystem>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "engine/gguf_check.h"
#include "platform/files.h"

namespace murmur::engine {
namespace {

constexpr openai::JsonReader::Limits kPresetLimits{.values = 1'000'000};

/// Returns the items of a JSON array, each with a comma after it.
std::string items_of(const openai::Field& array) {
  std::string items;
  for (const openai::Field& it : array.items(array.size())) { items += it.json() + ","; }
  return items;
}

}  // namespace

std::string preset_path(const std::string& file) {
  std::filesystem::path path = file;
  std::string name = path.stem().string();
  if (name.starts_with(kProjectorPrefix)) { name.erase(0, kProjectorPrefix.size()); }
  constexpr std::string_view kPart = "-00001-of-00002";
  if (name.size() > kPart.size() &&
      name.rfind("-of-") == name.size() - kPart.size() + kPart.find("-of-")) {
    name.resize(name.size() - kPart.size());
  }
  return path.replace_filename(name.append(kPresetEnding)).string();
}

std::string preset_of(const std::string& file) {
  auto text = read_file(preset_path(file), 4U << 20U);
  return text ? *std::move(text) : std::string(kNoPreset);
}

bool is_linked(const std::string& file) {
  std::error_code gone;
  return std::filesystem::is_symlink(file, gone) ||
         std::filesystem::exists(preset_path(file), gone);
}

std::string with_preset(std::string body, std::string_view preset, bool& is_default_temperature) {
  if (preset.size() <= kNoPreset.size()) { return body; }
  openai::JsonReader own(preset, kPresetLimits);
  openai::JsonReader reader(body, kPresetLimits);
  const openai::Field request = reader.root();
  const std::vector<openai::Field> messages = request["messages"].items(request["messages"].size());
  if (messages.empty() || reader.problem()) { return body; }
  openai::MemberEdit edit;
  if (const auto role = messages[0]["role"].if_text(); role != "system" && role != "developer") {
    const openai::Field system = own.root()["system"];
    std::string all =
        system.is_text() ? R"([{"role":"system","content":)" + system.json() + "}," : "[";
    all += items_of(own.root()["messages"]) + items_of(request["messages"]);
    all.back() = ']';
    edit.set("messages", all);
  }
  const openai::Field options = own.root()["options"];
  for (const std::string_view name :
       {"top_k", "top_p", "min_p", "typical_p", "repeat_penalty", "repeat_last_n",
        "presence_penalty", "frequency_penalty", "stop"}) {
    if (options[name].exists() && !request[name].exists()) { edit.set(name, options[name].json()); }
  }
  if (options["num_predict"].if_number() > 0.0 && !request["max_tokens"].exists() &&
      !request["max_completion_tokens"].exists() && !request["n_predict"].exists()) {
    edit.set("max_tokens", options["num_predict"].json());
  }
  // A plan sets the temperature to 0 where it must have the likeliest text.
  const openai::Field given = request["temperature"];
  if (options["temperature"].exists() &&
      (!given.exists() || (is_default_temperature && given.if_number() != 0.0))) {
    edit.set("temperature", options["temperature"].json());
    is_default_temperature = false;
  }
  return edit.empty() ? body : edit.apply(body);
}

}  // namespace murmur::engine
