#include "cli/models/find_model.h"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>

#include "base/hex.h"
#include "cli/models/models_folder.h"
#include "cli/models/pull_model.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "daemon/process/running_nodes.h"
#include "models/names.h"
#include "models/reference.h"
#include "models/store.h"
#include "net/crypto/sha256.h"

namespace murmur::cli {
namespace {

bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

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
  const Result<std::string> folder = daemon::running_nodes_folder();
  if (!folder) { return std::nullopt; }
  for (const daemon::RunningNode& node : daemon::running_nodes(*folder)) {
    const std::string stem = models::stem_of(models::base_name(node.source));
    if (exists(node.source) && models::is_same_name(stem, name)) { return node.source; }
  }
  return std::nullopt;
}

/// A path may look like a repository: models/small.gguf.
bool can_be_pulled(const std::string& text) {
  const bool is_file = text.ends_with(".gguf") && text.find(':') == std::string::npos;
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

}  // namespace murmur::cli
