#include "cli/models/models_folder.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "cli/options/nearest_name.h"
#include "daemon/device/data_folder.h"
#include "models/catalogue.h"
#include "models/store.h"

namespace murmur::cli {
namespace {

bool is_path(const std::string& text) {
  std::error_code ignored;
  return text.find('/') != std::string::npos || text.ends_with(".gguf") ||
         std::filesystem::exists(text, ignored);
}

/// Returns a name without its separators: "gemma3:1b" and "gemma-3-1b" are equal.
std::string squeezed(std::string name) {
  std::erase_if(name, [](char c) { return c == '-' || c == ':'; });
  return name;
}

/// Suggests a name. It may be longer than the given one, as "gemma-3-1b-it" is for Ollama's
/// "gemma3:1b".
std::string suggestion(const std::string& name, const std::vector<std::string>& known) {
  const auto longer = std::ranges::find_if(
      known, [&](const std::string& it) { return squeezed(it).starts_with(squeezed(name)); });
  return did_you_mean(longer == known.end() ? name : *longer, known);
}

Error not_there(const std::string& name, const models::Store& store) {
  std::vector<std::string> known;
  for (const models::StoredModel& model : store.models()) { known.push_back(model.name); }
  for (const models::KnownModel& model : models::catalogue()) { known.emplace_back(model.name); }
  if (models::find_known(name) != nullptr) {
    return Error{"the model " + name + " is not here yet; get it with murmur pull " + name};
  }
  return Error{"there is no file " + name + ", and no model of that name" +
               suggestion(name, known) +
               " (murmur models lists those on this device, murmur pull those to download)"};
}

}  // namespace

Result<std::string> data_folder_or_default(const std::string& data_folder) {
  if (data_folder.empty()) { return daemon::default_data_folder(); }
  return Result<std::string>(boost::system::in_place_value, data_folder);
}

Result<std::string> models_folder(const std::string& data_folder) {
  const Result<std::string> data = data_folder_or_default(data_folder);
  if (!data) { return data.error(); }
  return Result<std::string>(boost::system::in_place_value, *data + "/models");
}

Result<std::string> model_file(const std::string& text, const std::string& data_folder) {
  if (is_path(text)) { return Result<std::string>(boost::system::in_place_value, text); }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return folder.error(); }
  const models::Store store(*folder);
  auto found = store.find(text);
  // A second node on this machine has its own data folder, but needs no copies of the models.
  const Result<std::string> shared = models_folder("");
  if (!found && shared) { found = models::Store(*shared).find(text); }
  if (!found) { return not_there(text, store); }
  return Result<std::string>(boost::system::in_place_value, found->path);
}

}  // namespace murmur::cli
