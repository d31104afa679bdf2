#include "models/store.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <system_error>

#include "api/json/json_reader.h"
#include "base/key_spelling.h"
#include "base/say.h"
#include "engine/gguf_check.h"
#include "engine/preset.h"
#include "models/catalogue.h"
#include "models/hub.h"
#include "models/names.h"
#include "platform/files.h"

namespace murmur::models {
namespace {

namespace json = boost::json;

std::string text_of(const openai::Field& field) { return std::string(field.text().value_or("")); }

}  // namespace

std::uint64_t Manifest::bytes() const {
  std::uint64_t sum = 0;
  for (const ManifestFile& file : files) { sum += file.bytes; }
  return sum;
}

bool Manifest::has_projector() const {
  return files.size() > 1 && files.back().name == engine::projector_file(name);
}

std::string Manifest::source() const {
  if (repo.empty()) { return url; }
  return quant.empty() ? repo : repo + ":" + quant;
}

std::string to_json(const Manifest& manifest) {
  json::array files;
  for (const ManifestFile& file : manifest.files) {
    files.push_back({{"name", file.name}, {"bytes", file.bytes}, {"sha256", file.sha256}});
  }
  json::object whole{{"name", manifest.name},
                     {"repo", manifest.repo},
                     {"quant", manifest.quant},
                     {"revision", manifest.revision},
                     {"url", manifest.url}};
  if (manifest.is_public) { whole["public"] = *manifest.is_public; }
  if (manifest.has_projector()) {  // earlier releases take all of `files` for parts of the model
    whole["projector"] = files.back();
    files.pop_back();
  }
  whole["files"] = std::move(files);
  return json::serialize(whole) + "\n";
}

Result<Manifest> manifest_from_json(std::string_view text) {
  openai::JsonReader reader(text, {});
  const openai::Field root = reader.root();
  Manifest manifest{.name = text_of(root["name"]),
                    .repo = text_of(root["repo"]),
                    .quant = text_of(root["quant"]),
                    .revision = text_of(root["revision"]),
                    .url = text_of(root["url"]),
                    .is_public = root["public"].boolean()};
  std::vector<openai::Field> files = root["files"].items(kSplitFilesMax);
  if (root["projector"].exists() && !files.empty()) { files.push_back(root["projector"]); }
  for (const openai::Field& file : files) {
    manifest.files.push_back({text_of(file["name"]),
                              file["bytes"].whole_number(0, UINT64_MAX / 2).value_or(0),
                              sha256_from(text_of(file["sha256"]))});
    if (!is_model_name(manifest.files.back().name)) {
      return Error{"it contains an invalid file name"};
    }
  }
  if (reader.problem()) { return Error{reader.problem()->message}; }
  if (!is_model_name(manifest.name) || manifest.files.empty()) { return Error{"it is incomplete"}; }
  return manifest;
}

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kStoredFilesMax = 10'000;
constexpr std::size_t kManifestBytesMax = 1U << 20U;
constexpr std::string_view kPart = ".part";
constexpr std::string_view kLocks = "locks";

struct File {
  std::string name;
  std::uint64_t bytes;
};

/// Returns the regular files, sorted by name.
std::vector<File> files_in(const std::string& folder) {
  std::vector<File> files;
  std::error_code error;
  fs::directory_iterator entry(folder, error);
  for (; !error && entry != fs::directory_iterator() && files.size() < kStoredFilesMax;
       entry.increment(error)) {
    std::error_code ec;
    const bool is_file = entry->is_regular_file(ec);
    const std::uint64_t bytes = is_file ? entry->file_size(ec) : 0;
    if (is_file && !ec) { files.push_back({entry->path().filename().string(), bytes}); }
  }
  std::ranges::sort(files, {}, &File::name);
  return files;
}

bool has_model_name(std::string_view file) { return fs::path(file).extension() == ".gguf"; }

/// Returns NAME.gguf for a part that it is converted from, such as NAME.gguf.config.json.
std::string_view without_source(std::string_view file) {
  constexpr std::string_view kMark = ".gguf.";
  const std::size_t mark = file.rfind(kMark);
  return has_model_name(file) || mark == file.npos ? file : file.substr(0, mark + kMark.size() - 1);
}

std::optional<std::string_view> without_part(std::string_view file) {
  if (!file.ends_with(kPart)) { return std::nullopt; }
  file = without_source(file.substr(0, file.size() - kPart.size()));
  return has_model_name(file) ? std::optional(file) : std::nullopt;
}

Error cannot_remove(const fs::path& path, const std::error_code& ec) {
  return Error{"cannot remove " + path.string() + ": " + ec.message()};
}

/// Returns whether the file, or the part of one, belongs to that model.
bool is_of(std::string_view file, const std::string& name) {
  if (file == name + ".json" || file == name + std::string(engine::kPresetEnding)) { return true; }
  if (file.ends_with(".part.json")) { file = file.substr(0, file.rfind('.')); }
  file = without_part(file).value_or(file);
  return (has_model_name(file) && stem_of(file) == name) || file == engine::projector_file(name);
}

}  // namespace

std::string Store::path_of(std::string_view file) const {
  return folder_ + "/" + std::string(file);
}

std::optional<Manifest> Store::manifest_of(const std::string& name) const {
  const auto text = read_file(path_of(name + ".json"), kManifestBytesMax);
  if (!text) { return std::nullopt; }
  const auto manifest = manifest_from_json(*text);
  return manifest && manifest->name == name ? std::optional(*manifest) : std::nullopt;
}

std::vector<StoredModel> Store::models() const {
  std::map<std::string, StoredModel> by_name;
  for (const File& file : files_in(folder_)) {
    if (!has_model_name(file.name)) { continue; }
    StoredModel& model = by_name[stem_of(file.name)];
    if (model.path.empty()) { model.path = path_of(file.name); }  // the first by name
    model.bytes += file.bytes;
  }
  for (auto& [name, model] : by_name) {
    const auto projector = by_name.find(stem_of(engine::projector_file(name)));
    if (projector == by_name.end() || manifest_of(projector->first)) { continue; }
    model.bytes += projector->second.bytes;
    by_name.erase(projector);
  }
  std::vector<StoredModel> all;
  for (auto& [name, model] : by_name) {
    model.name = name;
    model.manifest = manifest_of(name);
    all.push_back(std::move(model));
  }
  return all;
}

std::vector<UnfinishedModel> Store::unfinished() const {
  std::map<std::string, std::uint64_t> bytes;
  for (const File& file : files_in(folder_)) {
    if (const auto whole = without_part(file.name)) { bytes[stem_of(*whole)] += file.bytes; }
  }
  std::vector<UnfinishedModel> all;
  for (const auto& [name, there] : bytes) { all.push_back({name, there}); }
  return all;
}

bool is_known(const StoredModel& model, const KnownModel& known) {
  return is_same_name(model.name, std::string(known.name)) ||
         (model.manifest && model.manifest->quant == known.quant &&
          (model.manifest->repo == known.repo ||
           (!known.weights.empty() && model.manifest->repo == known.weights)));
}

std::optional<StoredModel> Store::find(std::string_view name) const {
  std::vector<StoredModel> all = models();
  if (name.ends_with(":latest")) { name = name.substr(0, name.rfind(':')); }  // as Ollama lists it
  const std::string wanted = stem_of(name);
  const auto by_name = std::find_if(all.begin(), all.end(), [&](const StoredModel& model) {
    return is_same_name(model.name, wanted) || is_tag_for(wanted, model.name);
  });
  if (by_name != all.end()) { return std::move(*by_name); }
  const KnownModel* const known = find_known(name);
  const auto by_source = std::find_if(all.begin(), all.end(), [&](const StoredModel& model) {
    return known != nullptr && is_known(model, *known);
  });
  return by_source == all.end() ? std::nullopt : std::optional(std::move(*by_source));
}

Result<std::optional<FileLock>> Store::lock(const std::string& name) {
  const std::string locks = path_of(kLocks);
  if (const auto made = make_private_folders(locks); !made) { return made.error(); }
  return FileLock::take(locks + "/" + name);
}

Result<void> Store::keep(const Manifest& manifest) {
  const std::optional<Manifest> before = manifest_of(manifest.name);
  const auto kept = write_private_file(path_of(manifest.name + ".json"), to_json(manifest));
  std::error_code gone;  // a link of that name may have left its note
  if (const std::string first = path_of(manifest.files.front().name);
      kept && !fs::is_symlink(first, gone)) {
    platform::remove_file(engine::preset_path(first));
  }
  if (!kept || !before) { return kept; }
  for (const ManifestFile& old : before->files) {
    const bool stays = std::ranges::count(manifest.files, old.name, &ManifestFile::name) > 0;
    std::error_code ec;
    if (!stays && !fs::remove(path_of(old.name), ec) && ec) {
      return cannot_remove(path_of(old.name), ec);
    }
  }
  return {};
}

void Store::link(const std::string& path) {
  const std::string file = fs::path(path).filename().string();
  if (file == stem_of(file) + ".gguf" && !find(file)) { link_as(file, path); }
}

bool Store::link_as(const std::string& file, const std::string& path) {
  if (!make_private_folders(folder_)) { return false; }
  std::error_code ignored;
  if (!fs::exists(path_of(file), ignored)) { fs::remove(path_of(file), ignored); }
  fs::create_symlink(fs::absolute(path, ignored), path_of(file), ignored);
  // Windows lets few users make a symbolic link.
  if (const std::string note = engine::preset_path(path_of(file));
      !fs::exists(path_of(file), ignored)) {
    fs::create_hard_link(path, path_of(file), ignored);
    if (!ignored && !fs::exists(note, ignored) &&
        !write_private_file(note, std::string(engine::kNoPreset))) {
      fs::remove(path_of(file), ignored);
    }
  }
  return fs::equivalent(path, path_of(file), ignored);
}

bool Store::adopt_as(const std::string& file, const std::string& path) {
  std::error_code error;
  const std::string own = path_of(file);
  if (fs::is_symlink(own, error) || !fs::equivalent(path, own, error)) {
    const fs::path source = fs::canonical(path, error);
    const std::string part = own + std::string(kPart);
    fs::remove(part, error);
    fs::create_hard_link(source, part, error);
    if (error && room_for(*this, fs::file_size(source, error))) {
      fs::copy_file(source, part, error);
    } else if (!fs::exists(part, error)) {
      return false;
    }
    if (error || !platform::replace_file(part, own)) {
      platform::remove_file(part);
      return false;
    }
  }
  platform::remove_file(engine::preset_path(own));
  return true;
}

Result<std::uint64_t> Store::remove(const std::string& name) {
  std::uint64_t bytes = 0;
  const bool has_note = engine::is_linked(path_of(name + ".gguf"));
  for (const File& file : files_in(folder_)) {
    if (!is_of(file.name, name)) { continue; }
    // A projector that was pulled by its own name stays.
    if (file.name == engine::projector_file(name) && manifest_of(stem_of(file.name))) { continue; }
    std::error_code ec;
    if (!has_note && !fs::is_symlink(path_of(file.name), ec)) { bytes += file.bytes; }
    fs::remove(path_of(file.name), ec);
    if (ec) { return cannot_remove(path_of(file.name), ec); }
  }
  return bytes;
}

Result<std::uint64_t> Store::free_bytes() const {
  std::error_code ec;
  fs::path place = fs::absolute(folder_, ec);  // the folder is made at the first pull
  while (place.has_relative_path() && !fs::exists(place, ec)) { place = place.parent_path(); }
  const fs::space_info space = fs::space(place, ec);
  if (ec) { return Error{"cannot determine the free space in " + folder_ + ": " + ec.message()}; }
  return std::uint64_t{space.available};
}

Result<void> room_for(const Store& store, std::uint64_t bytes) {
  const auto room = store.free_bytes();
  if (!room) { return room.error(); }
  bytes += store.reserve_bytes();
  if (bytes <= *room) { return {}; }
  const auto megabytes = [](std::uint64_t count) {
    constexpr std::uint64_t kMegabyte = 1'000'000;
    return count < kMegabyte ? std::to_string(count) + " bytes"
                             : std::to_string(count / kMegabyte) + " MB";
  };
  return Error{say("no_space", megabytes(bytes), store.folder(), megabytes(*room))};
}

}  // namespace murmur::models
