#include "cli/ask/node_request.h"
#include "cli/models/find_model.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "base/text.h"
#include "cli/models/pull_model.h"
#include "cli/options/options.h"
#include "daemon/settings/data_folder.h"
#include "models/catalogue.h"
#include "models/elsewhere.h"
#include "models/names.h"
#include "models/store.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

bool exists(const std::string& path) { return platform::status_of(path).has_value(); }

/// Returns the file of the stored model that was pulled from this repository.
std::optional<std::string> pulled_from(const std::string& source, const std::string& data_folder) {
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return std::nullopt; }
  for (const models::StoredModel& model : models::Store(*folder).models()) {
    const bool is_meant =
        model.manifest && (models::is_same_name(model.manifest->source(), source) ||
                           models::is_same_name(model.manifest->repo, source));
    if (is_meant) { return model.path; }
  }
  return std::nullopt;
}

/// Returns the model file of a node on this device that runs a model of this name.
std::optional<std::string> running_file(const std::string& name) {
  for (const daemon::RunningNode& node : own_nodes()) {
    const std::string stem = models::stem_of(models::base_name(node.source));
    if (exists(node.source) && models::is_same_name(stem, name)) { return node.source; }
  }
  return std::nullopt;
}

/// A path may look like a repository: models/small.gguf.
bool can_be_pulled(const std::string& text) {
  const bool is_file = text.ends_with(".gguf") && (text.find(':') == std::string::npos ||
                                                   std::filesystem::path(text).has_root_name());
  return !is_file && models::parse_reference(text);
}

/// Waits until no other command downloads this model in order to run it, or until `watch` says so.
Result<FileLock> wait_for_turn(const std::string& command, const std::string& text,
                               const std::string& folder, const models::PullWatch& watch) {
  crypto::Sha256 hash;  // the text may be a URL
  hash.add(text);
  const std::string name = ".wanted-" + to_hex(hash.finish());
  for (bool is_first = true;; is_first = false) {
    auto lock = models::Store(folder).lock(name);
    if (!lock) { return lock.error(); }
    if (*lock) { return **std::move(lock); }
    if (watch && !watch({})) { return Error{"stopped"}; }
    if (is_first) {
      std::fprintf(stderr, "murmur %s: waiting for another command's download\n", command.c_str());
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

}  // namespace

std::vector<std::string> nodes_that_run(const std::string& path) {
  std::vector<std::string> urls;
  for (const daemon::RunningNode& node : own_nodes()) {
    std::error_code gone;
    if (std::filesystem::equivalent(node.source, path, gone)) { urls.push_back(node.url); }
  }
  return urls;
}

Result<std::string> find_model(const std::string& text, const std::string& data_folder) {
  using Found = Result<std::string>;
  Found file = model_file(text, data_folder);
  if (file && exists(*file)) { return file; }
  for (const std::string& place : {data_folder, std::string()}) {
    if (auto path = pulled_from(text, place)) {
      return Found(boost::system::in_place_value, *std::move(path));
    }
  }
  if (auto path = running_file(text)) {
    return Found(boost::system::in_place_value, *std::move(path));
  }
  const Result<std::string> folder = models_folder(data_folder);
  const models::Store store(folder ? *folder : "");
  for (models::FoundModel& it : models::find_elsewhere(store)) {
    const auto is_meant = [&](const std::string& name) { return models::is_same_name(name, text); };
    if (!folder || !(is_meant(it.label) || is_meant(it.name))) { continue; }
    if (!it.is_linked) { inspect(it); }
    if (it.obstacle.empty()) { return Found(boost::system::in_place_value, link_found(store, it)); }
    file = Error{printable(it.label + " of " + it.program + " cannot load: " + it.obstacle)};
  }
  if (can_be_pulled(text)) { return Found(boost::system::in_place_value, ""); }
  return file;
}

Result<std::string, int> find_or_pull(const std::string& command, const std::string& text,
                                      const std::string& data_folder,
                                      const models::PullWatch& watch) {
  using Found = Result<std::string, int>;
  Result<std::string> file = find_model(text, data_folder);
  if (!file) { return report(command, file.error().message, kUsage); }
  if (!file->empty()) {
    if (exists(*file)) { return Found(boost::system::in_place_value, *std::move(file)); }
    return report(command,
                  "there is no file " + *file + "; murmur models lists the models on this device",
                  kUsage);
  }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return report(command, folder.error().message, kUsage); }
  // Without the lock the pull fails too, and says why.
  const Result<FileLock> turn = wait_for_turn(command, text, *folder, watch);
  if (file = find_model(text, data_folder); file && exists(*file)) {
    return Found(boost::system::in_place_value, *std::move(file));
  }
  const Result<models::Pulled, int> pulled =
      pull_model({.what = text, .command = command, .watch = watch}, *folder);
  if (!pulled) { return pulled.error(); }
  return Found(boost::system::in_place_value,
               models::Store(*folder).path_of(pulled->manifest.files.front().name));
}

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kModelsMax = 1000;

std::vector<std::string> models_in(const fs::path& folder) {
  std::vector<std::string> models;
  std::error_code error;
  fs::directory_iterator entry(folder, error);
  for (; !error && entry != fs::directory_iterator() && models.size() < kModelsMax;
       entry.increment(error)) {
    std::error_code ignored;
    if (entry->path().extension() == ".gguf" && entry->is_regular_file(ignored)) {
      models.push_back(entry->path().string());
    }
  }
  std::sort(models.begin(), models.end());
  return models;
}

}  // namespace

Result<std::vector<std::string>> find_models(const fs::path& binary_folder) {
  std::string looked_in;
  for (const fs::path place : {"models", "share/murmur-models"}) {
    const fs::path folder =
        (binary_folder / platform::kFromProgramToRoot / place).lexically_normal();
    std::vector<std::string> models = models_in(folder);
    if (!models.empty()) { return models; }
    looked_in += (looked_in.empty() ? "" : " or ") + folder.string();
  }
  return Error{"there is no *.gguf in " + looked_in + "; name one with --model FILE.gguf"};
}

namespace {

bool is_path(const std::string& text) {
  std::error_code ignored;
  return std::filesystem::path(text).has_parent_path() || text.ends_with(".gguf") ||
         (std::filesystem::exists(text, ignored) && !std::filesystem::is_directory(text, ignored));
}

Error not_there(const std::string& name, const models::Store& store) {
  std::vector<std::string> known;
  for (const models::StoredModel& model : store.models()) { known.push_back(model.name); }
  for (const models::KnownModel& model : models::catalogue()) { known.emplace_back(model.name); }
  if (models::find_known(name) != nullptr) {
    return Error{"the model " + name + " is not here yet; get it with murmur pull " + name};
  }
  return Error{"there is no file " + name + ", and no model of that name" +
               did_you_mean(name, known) +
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
