#include "daemon/core/model_identity.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <utility>

#include "base/encoding.h"
#include "models/names.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

std::string first_digits(crypto::Sha256& hash) { return to_hex(hash.finish().substr(0, 8)); }

std::vector<std::string> files_of_model(std::filesystem::path path) {
  const std::string name = path.filename().string();
  const auto split = models::split_name(name);
  if (!split) { return {path.string()}; }
  std::vector<std::string> files;
  for (std::uint32_t i = 1; i <= split->count; ++i) {
    files.push_back(
        path.replace_filename(models::split_file(split->stem, i, split->count)).string());
  }
  return files;
}

std::string stamp_of_files(const std::vector<std::string>& files) {
  crypto::Sha256 hash;
  for (const std::string& file : files) {
    const auto status = platform::status_of(file).value_or(platform::FileStatus());
    hash.add(status.identity + " " + status.changed + " " + std::to_string(status.bytes) + "\n");
  }
  return first_digits(hash);
}

/// Returns an empty text if it is stopped, or if a file cannot be read.
std::string hash_of_files(const std::vector<std::string>& files,
                          const std::atomic<bool>& is_stopped) {
  crypto::Sha256 hash;
  std::string piece(std::size_t{1} << 16U, '\0');
  for (const std::string& path : files) {
    std::ifstream file(path, std::ios::binary);
    while (file && !is_stopped) {
      file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
      hash.add({piece.data(), static_cast<std::size_t>(file.gcount())});
    }
    if (!file.eof()) { return {}; }
  }
  return first_digits(hash);
}

}  // namespace

ModelIdentity::ModelIdentity(const std::string& path, std::string sample,
                             const std::string& data_folder)
    : list_path_(data_folder + "/model_hashes") {
  const std::vector<std::string> files = files_of_model(path);
  own_ = {stamp_of_files(files), std::move(sample), ""};
  std::ifstream list(list_path_);
  for (Seen it; list >> it.stamp >> it.sample >> it.whole;) {
    seen_.push_back(it);
    if (it.stamp == own_.stamp && it.sample == own_.sample) { own_.whole = it.whole; }
  }
  if (!own_.whole.empty()) { return; }
  reading_ = std::async(std::launch::async, [this, files, stamp = own_.stamp] {
    const std::string whole = hash_of_files(files, is_stopped_);
    return stamp_of_files(files) == stamp ? whole : std::string();
  });
}

ModelHashes ModelIdentity::hashes(const std::vector<ModelHashes>& members) {
  if (reading_.valid() && reading_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) {
    own_.whole = reading_.get();
    if (own_.whole.empty()) {
      spdlog::warn(
          "the model's file changed or failed while it was read; to read together with other "
          "devices, start the node again");
    } else {
      remember(own_);
    }
  }
  if (own_.whole.empty()) { return {own_.sample, ""}; }
  const auto is_tuning = [&](const Seen& it) {
    return it.sample == own_.sample && it.whole != own_.whole;
  };
  // Half of the sample stays in the key, so that a member sees what another one has found.
  const std::string family = own_.sample.substr(0, 8);
  const auto shows_tuning = [&](const ModelHashes& it) {
    return it.key.starts_with(family) && !it.whole.empty() &&
           it != ModelHashes{own_.sample, own_.whole};
  };
  if (std::ranges::none_of(seen_, is_tuning)) {
    if (std::ranges::none_of(members, shows_tuning)) { return {own_.sample, own_.whole}; }
    remember({"-", own_.sample, "-"});
  }
  return {family + own_.whole.substr(0, 8), own_.whole};
}

void ModelIdentity::remember(Seen seen) {
  constexpr std::size_t kSeenMax = 1000;
  if (seen_.size() >= kSeenMax) { seen_.erase(seen_.begin()); }
  seen_.push_back(std::move(seen));
  std::string list;
  for (const Seen& it : seen_) { list += it.stamp + " " + it.sample + " " + it.whole + "\n"; }
  if (const auto written = write_private_file(list_path_, list); !written) {
    spdlog::warn("the model will be hashed again: {}", written.error().message.text());
  }
}

}  // namespace murmur::daemon
