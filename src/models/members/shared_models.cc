#include "models/members/shared_models.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/encoding.h"
#include "engine/gguf_check.h"
#include "engine/preset.h"
#include "models/names.h"
#include "net/crypto/sha256.h"

namespace murmur::models {
namespace {

constexpr std::size_t kUnlistedMax = 16;

/// Returns the paths of the files of a model without a manifest.
std::vector<std::string> paths_of(const Store& store, const StoredModel& model) {
  const auto split = split_name(base_name(model.path));
  std::vector<std::string> paths;
  if (!split) { paths.push_back(model.path); }
  for (std::uint32_t index = 1; split && index <= split->count; ++index) {
    paths.push_back(store.path_of(split_file(split->stem, index, split->count)));
  }
  const std::string projector = store.path_of(engine::projector_file(model.name));
  if (platform::status_of(projector)) { paths.push_back(projector); }
  return paths;
}

bool is_whole(const Store& store, const Manifest& manifest) {
  return std::ranges::all_of(manifest.files, [&](const ManifestFile& file) {
    return SharedFile::open(store.path_of(file.name), file.bytes) != nullptr;
  });
}

}  // namespace

bool is_public(const StoredModel& model) {
  const auto is_it = [&](const KnownModel& known) {
    const std::string& repo = model.manifest->repo;
    return !repo.empty() && (repo == known.repo || repo == known.weights);
  };
  return !model.manifest || model.manifest->is_public.value_or(
                                std::ranges::any_of(catalogue(), is_it) ||
                                is_it(*find_known("embedder")) || is_it(*find_known("reranker")));
}

std::vector<Manifest> shared_manifests(const Store& store, std::string_view source,
                                       const ModelFilter& counts) {
  std::vector<Manifest> manifests;
  for (StoredModel& model : store.models()) {
    if (!model.manifest) { continue; }
    Manifest& manifest = *model.manifest;
    const bool is_meant =
        manifest.repo.empty() ? manifest.url == source : is_same_name(manifest.repo, source);
    if (is_meant && is_whole(store, manifest) && (!counts || counts(model))) {
      manifests.push_back(std::move(manifest));
    }
  }
  return manifests;
}

bool has_hash(const std::string& path, std::uint64_t bytes, std::string_view sha256,
              const std::function<bool()>& goes_on) {
  constexpr std::uint64_t kPieceBytes = 1U << 20U;
  const auto file = SharedFile::open(path, bytes);
  if (!file) { return false; }
  crypto::Sha256 hash;
  for (std::uint64_t offset = 0; offset < bytes;) {
    const auto piece = file->read(offset, std::min(kPieceBytes, bytes - offset));
    if (!piece || !goes_on()) { return false; }
    hash.add(*piece);
    offset += piece->size();
  }
  return to_hex(hash.finish()) == sha256;
}

bool has_same_files(const Store& store, const Manifest& here, const Manifest& wanted) {
  return std::ranges::equal(here.files, wanted.files, [&](const auto& own, const auto& other) {
    return has_hash(store.path_of(own.name), other.bytes, other.sha256, [] { return true; });
  });
}

std::optional<Manifest> shared_manifest(const Store& store, std::string_view name,
                                        const ModelFilter& counts) {
  const std::optional<StoredModel> model = store.find(name);
  if (!model || (counts && !counts(*model))) { return std::nullopt; }
  Manifest manifest = model->manifest.value_or(Manifest{.name = model->name});
  for (const std::string& path :
       model->manifest ? std::vector<std::string>() : paths_of(store, *model)) {
    std::error_code missing;  // opening it then fails
    manifest.files.push_back(
        {std::string(base_name(path)), std::filesystem::file_size(path, missing), ""});
  }
  return is_whole(store, manifest) ? std::optional(std::move(manifest)) : std::nullopt;
}

std::shared_ptr<const SharedFile> SharedFile::open(const std::string& path, std::uint64_t bytes) {
  auto opened = platform::File::open(path, platform::File::kRead | platform::File::kPlain);
  const auto status = opened ? platform::status_of(opened.descriptor()) : std::nullopt;
  if (!status || status->kind != platform::FileStatus::Kind::Regular || status->bytes != bytes ||
      engine::is_linked(path)) {
    return nullptr;
  }
  std::shared_ptr<SharedFile> file(new SharedFile(std::move(opened)));
  file->version_ = path + " " + status->identity + " " + status->changed;
  return file;
}

Result<std::string> SharedFile::read(std::uint64_t offset, std::size_t count) const {
  std::string piece(count, '\0');
  const std::int64_t got = file_.read_at(offset, piece);
  if (got < 0) { return Error{"cannot read the file: " + std::generic_category().message(errno)}; }
  if (got == 0) { return Error{"the file has become shorter"}; }
  piece.resize(static_cast<std::size_t>(got));
  return Result<std::string>(boost::system::in_place_value, std::move(piece));
}

SharedMatches find_shared(const Store& store, std::string_view sha256, std::uint64_t bytes,
                          const ModelFilter& counts) {
  SharedMatches matches;
  for (const StoredModel& model : store.models()) {
    if (model.manifest) {
      for (const ManifestFile& file : model.manifest->files) {
        if (file.sha256 != sha256 || !counts(model)) { continue; }
        if (auto opened = SharedFile::open(store.path_of(file.name), bytes)) {
          return {std::move(opened), {}};
        }
      }
      continue;
    }
    for (const std::string& path : paths_of(store, model)) {
      auto opened = SharedFile::open(path, bytes);
      if (opened && matches.unlisted.size() < kUnlistedMax && counts(model)) {
        matches.unlisted.push_back(std::move(opened));
      }
    }
  }
  return matches;
}

}  // namespace murmur::models
