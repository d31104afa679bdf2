#include "models/elsewhere.h"

#include <sqlite3.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <filesystem>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/key_spelling.h"
#include "base/text.h"
#include "engine/child_process.h"
#include "engine/gguf_check.h"
#include "models/advice.h"
#include "models/names.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

using Folder = std::filesystem::path;

constexpr std::size_t kSettingsBytesMax = 1U << 20U;

std::string small_file(const Folder& path) {
  auto text = read_file(path.string(), kSettingsBytesMax);
  return text ? *std::move(text) : std::string();
}

std::string text_in(const openai::Field& object, std::string_view key) {
  return std::string(object[key].if_text().value_or(""));
}

/// Returns the files down to so many folders below `root`, sorted. Links count as their targets.
std::vector<Folder> files_below(const Folder& root, int depth_max) {
  constexpr std::size_t kEntriesMax = 20'000;
  using enum std::filesystem::directory_options;
  std::vector<Folder> files;
  std::error_code error;
  std::filesystem::recursive_directory_iterator it(
      root, follow_directory_symlink | skip_permission_denied, error);
  for (std::size_t seen = 0; !error && it != end(it) && seen < kEntriesMax; it.increment(error)) {
    ++seen;
    std::error_code dangles;
    if (it.depth() >= depth_max) { it.disable_recursion_pending(); }
    if (it->is_regular_file(dangles)) { files.push_back(it->path()); }
  }
  std::ranges::sort(files);
  return files;
}

/// Reads the layers of one of Ollama's manifests, which may only list the manifests for its
/// engines.
void read_layers(const Folder& root, const Folder& manifest, FoundModel& model, bool may_be_list) {
  const auto blob_of = [&](const openai::Field& layer) {
    std::string digest = text_in(layer, "digest");
    std::ranges::replace(digest, ':', '-');
    return (root / "blobs" / model_name(digest)).string();
  };
  const std::string text = small_file(manifest);
  openai::JsonReader reader(text, {.values = 100'000});
  const openai::Field list = reader.root()["manifests"];
  for (const openai::Field& it : list.items(may_be_list ? list.size() : 0)) {
    if (model.path.empty() || text_in(it, "runner") == "llamacpp") {
      read_layers(root, blob_of(it), model, false);
    }
  }
  const openai::Field layers = reader.root()["layers"];
  if (layers.size() == 0) { return; }
  model.parts.clear();
  openai::JsonWriter preset;
  preset.begin_object();
  for (const openai::Field& layer : layers.items(layers.size())) {
    const std::string type = text_in(layer, "mediaType");
    if (type.ends_with(".image.model")) { model.parts.push_back(blob_of(layer)); }
    if (type.ends_with(".image.system")) {
      preset.member("system", to_valid_utf8(small_file(blob_of(layer))));
    }
    if (type.ends_with(".image.params") || type.ends_with(".image.messages")) {
      const std::string json = small_file(blob_of(layer));
      openai::JsonReader value(json, {.values = 100'000});
      if (!value.problem()) {
        preset.key(type.ends_with("params") ? "options" : "messages").raw(value.root().json());
      }
    }
    if (type.ends_with(".image.projector")) { model.projector = blob_of(layer); }
    if (type.ends_with(".image.adapter")) { model.obstacle = "it needs an adapter"; }
  }
  model.path = model.parts.empty() ? "" : model.parts[0];
  model.preset = preset.end_object().take();
}

/// Returns the folder that is set in Ollama's app for Mac and Windows, if any.
std::string folder_of_ollamas_app() {
  const std::string settings =
      platform::user_folder("LOCALAPPDATA", "/Library/Application Support") + "/Ollama/db.sqlite";
  std::string folder;
  sqlite3* database = nullptr;
  if (sqlite3_open_v2(settings.c_str(), &database, SQLITE_OPEN_READONLY, nullptr) == SQLITE_OK) {
    const auto take = [](void* into, int /*count*/, char** values, char** /*names*/) {
      *static_cast<std::string*>(into) = *values;
      return 0;
    };
    sqlite3_exec(database, "SELECT ifnull(models, '') FROM settings", take, &folder, nullptr);
  }
  sqlite3_close(database);
  return folder;
}

/// Returns the folders that are named in the unit of Ollama's service on Linux.
std::vector<Folder> folders_of_ollamas_service() {
  const std::regex setting(
      R"x(^\s*Environment=.*?(?:"OLLAMA_MODELS=([^"]+)|OLLAMA_MODELS="([^"]+)|OLLAMA_MODELS=(\S+)))x");
  std::vector<Folder> units = files_below("/etc/systemd/system/ollama.service.d", 0);
  units.emplace_back("/etc/systemd/system/ollama.service");
  std::vector<Folder> folders;
  for (const Folder& unit : units) {
    std::istringstream lines(small_file(unit));
    std::smatch found;
    for (std::string line; std::getline(lines, line);) {
      if (std::regex_search(line, found, setting)) { folders.emplace_back(found.format("$1$2$3")); }
    }
  }
  return folders;
}

void find_in_ollama(std::vector<FoundModel>& found) {
  std::vector<Folder> roots{platform::variable("OLLAMA_MODELS")};
  if (roots[0].empty()) {  // the user's own, and those of its service on Linux
    roots = {folder_of_ollamas_app(), Folder(platform::home_folder()) / ".ollama/models"};
    std::ranges::copy(folders_of_ollamas_service(), std::back_inserter(roots));
    roots.insert(roots.end(), {"/usr/share/ollama/.ollama/models", "/var/lib/ollama/.ollama/models",
                               "/var/lib/ollama"});
    std::erase(roots, Folder());
  }
  for (const Folder& root : roots) {
    std::error_code error;
    if (!exists(root / "blobs", error) && error == std::errc::permission_denied) {
      found.push_back({.label = root.string(), .program = "Ollama"});
      found.back().obstacle =
          "you may not read this folder; join its group, which is usually ollama";
      break;
    }
    for (const Folder& top : {root / "manifests-v2", root / "manifests"}) {
      for (const Folder& manifest : files_below(top, 3)) {  // HOST/OWNER/MODEL/TAG
        const Folder place = manifest.lexically_relative(top);
        const std::string tag = place.filename().string();
        if (std::distance(place.begin(), place.end()) != 4 || tag.starts_with('.')) { continue; }
        const std::string owner = std::next(place.begin())->string();
        const std::string label = place.parent_path().filename().string() + ":" + tag;
        FoundModel model{owner == "library" ? label : owner + "/" + label, "Ollama"};
        model.name = tag == "latest" ? label.substr(0, label.rfind(':')) : label;
        std::ranges::replace(model.name, ':', '-');
        read_layers(root, manifest, model, true);
        if (model.path.empty()) { model.obstacle = "Ollama has no GGUF file of it"; }
        found.push_back(std::move(model));
      }
    }
  }
}

/// Adds the GGUF files below a folder, without projectors and the further files of a model.
void find_files(const Folder& root, const char* program, std::vector<FoundModel>& found) {
  for (const Folder& path : files_below(root, 3)) {
    const std::string file = path.filename().string();
    const std::optional<SplitName> split = split_name(file);
    if (!lowered(file).ends_with(".gguf") || lowered(file).find("mmproj") != std::string::npos ||
        (split && split->index > 1)) {
      continue;
    }
    found.push_back({.label = stem_of(file), .program = program, .path = path.string()});
    found.back().name = stem_of(file);
  }
}

void find_in_lm_studio(std::vector<FoundModel>& found) {
  const Folder user = platform::home_folder();
  const std::string pointer = small_file(user / ".lmstudio-home-pointer");
  for (const Folder& home :
       {Folder(trimmed(pointer)), user / ".cache/lm-studio", user / ".lmstudio"}) {
    if (!home.is_absolute()) { continue; }
    const std::string settings = small_file(home / "settings.json");
    openai::JsonReader reader(settings, {.values = 100'000});
    const Folder chosen = text_in(reader.root(), "downloadsFolder");
    const Folder root = chosen.is_absolute() ? chosen : home / "models";
    find_files(root, "LM Studio", found);
    for (const Folder& file : files_below(root, 2)) {
      if (file.extension() != ".safetensors") { continue; }
      found.push_back({file.parent_path().filename().string(), "LM Studio"});
      found.back().obstacle = "it is not a GGUF file";
    }
  }
}

void find_in_hub_cache(std::vector<FoundModel>& found) {
  Folder root = Folder(platform::home_folder()) / ".cache/huggingface/hub";
  for (const auto& [name, below] : {std::pair("XDG_CACHE_HOME", "huggingface/hub"),
                                    {"HF_HOME", "hub"},
                                    {"HUGGINGFACE_HUB_CACHE", ""},
                                    {"HF_HUB_CACHE", ""}}) {
    if (const Folder set = platform::variable(name); !set.empty()) { root = set / below; }
  }
  std::error_code error;
  for (std::filesystem::directory_iterator it(root, error); !error && it != end(it);
       it.increment(error)) {
    if (!it->path().filename().string().starts_with("models--")) { continue; }
    // The main branch comes first, and so hides the files of older commits.
    const std::string main = model_name(trimmed(small_file(it->path() / "refs/main")));
    find_files(it->path() / "snapshots" / main, "Hugging Face", found);
    find_files(it->path() / "snapshots", "Hugging Face", found);
  }
}

/// Returns an empty text if the engine can load the file.
std::string engines_refusal(const std::string& path) {
  constexpr std::string_view kMark = "error loading model: ";
  std::string reason = "it gives no reason";
  bool loads = false;
  boost::asio::io_context io;
  const auto on_line = [&](const std::string& line) {
    const std::size_t at = line.find(kMark);
    if (at != std::string::npos) { reason = printable(line.substr(at + kMark.size())); }
  };
  const auto on_exit = [&](const engine::ChildExit& exit) {
    loads = !exit.by_signal && exit.number == 0;
    io.stop();
  };
  const auto child = engine::ChildProcess::start(io.get_executor(),
                                                 {.program = platform::program_to_restart(),
                                                  .arguments = {"engine", "--check", path},
                                                  .starts_at_once = true},
                                                 {on_line, on_exit});
  if (!child) { return child.error().message; }
  io.run_for(std::chrono::seconds(30));
  return loads ? "" : "llama.cpp refuses its file: " + reason;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> files_of(const FoundModel& model) {
  const std::optional<SplitName> split = split_name(base_name(model.path));
  std::vector<std::pair<std::string, std::string>> files;
  const auto parts = static_cast<std::uint32_t>(model.parts.size());
  if (!split && parts < 2) { files.emplace_back(model.path, model.name + ".gguf"); }
  for (std::uint32_t i = 1; parts > 1 && i <= parts; ++i) {
    files.emplace_back(model.parts[i - 1], split_file(model.name, i, parts));
  }
  for (std::uint32_t i = 1; split && i <= split->count; ++i) {
    files.emplace_back(
        Folder(model.path).replace_filename(split_file(split->stem, i, split->count)).string(),
        split_file(model.name, i, split->count));
  }
  if (!model.projector.empty()) {
    files.emplace_back(model.projector, engine::projector_file(model.name));
  }
  return files;
}

std::vector<FoundModel> find_elsewhere(const Store& store) {
  std::vector<FoundModel> found;
  find_in_ollama(found);
  find_in_lm_studio(found);
  find_in_hub_cache(found);
  const auto key = [](const FoundModel& it) { return std::tie(it.program, it.label); };
  std::ranges::stable_sort(found, {}, key);
  const auto same = [&](const FoundModel& a, const FoundModel& b) { return key(a) == key(b); };
  found.erase(std::unique(found.begin(), found.end(), same), found.end());

  const std::vector<StoredModel> stored = store.models();
  std::set<std::string> taken;
  for (const StoredModel& it : stored) { taken.insert(lowered(it.name)); }
  for (FoundModel& model : found) {
    if (model.path.empty()) { continue; }
    std::error_code missing;
    for (const auto& [path, file] : files_of(model)) {
      const std::uint64_t bytes = std::filesystem::file_size(path, missing);
      model.bytes += missing ? 0 : bytes;
      if (missing) { model.obstacle = "its download is incomplete"; }
    }
    const std::string plain = model_name(model.name.substr(0, 100));
    const auto linked = std::ranges::find_if(stored, [&](const StoredModel& it) {
      return std::filesystem::equivalent(it.path, model.path, missing) &&
             (it.name == plain || engine::preset_of(it.path) == model.preset);
    });
    model.is_linked = linked != stored.end();
    model.name = model.is_linked ? linked->name : plain;
    // A name of the catalogue stands for the catalogue's own file.
    for (int count = 1; !model.is_linked && (find_known(model.name) != nullptr ||
                                             !taken.insert(lowered(model.name)).second);
         ++count) {
      model.name = plain + "-own" + (count > 1 ? std::to_string(count) : "");
    }
  }
  return found;
}

void inspect(FoundModel& model) {
  if (!model.obstacle.empty()) { return; }
  // llama.cpp finds the further parts of a model by their names.
  const Result<ScratchFolder> scratch = model.parts.size() > 1 ? ScratchFolder::make() : Error();
  const std::string path = scratch ? link_found(Store(scratch->path()), model) : model.path;
  const auto head = engine::check_gguf(path);
  model.obstacle = head ? engines_refusal(path) : head.error().message.text();
  if (head && !head->accessory.empty()) { model.obstacle = "it is " + head->accessory; }
  if (model.obstacle.starts_with(path + ": ")) { model.obstacle.erase(0, path.size() + 2); }
  // Ollama keeps some templates beside the file, in a language of its own.
  if (!model.obstacle.empty() || !head->has_chat_template) { return; }
  model.figures = figures_of(path);
  if (model.figures) { model.figures->name = planned_name(model.name); }
}

std::string link_found(Store store, const FoundModel& model) {
  if (const auto stored = store.find(model.name); stored && model.is_linked) {
    return stored->path;
  }
  const auto files = files_of(model);
  for (const auto& [path, file] : files) {
    if (!store.link_as(file, path)) { return model.path; }
  }
  const std::string path = store.path_of(files.front().second);
  if (model.preset != engine::preset_of(path)) {
    (void)write_private_file(engine::preset_path(path), model.preset);
  }
  return path;
}

}  // namespace murmur::models
