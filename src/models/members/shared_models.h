#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/store.h"
#include "platform/file.h"

// The part of the store that members may have. A link to a file elsewhere is never part of it.
// All calls block.
namespace murmur::models {

/// Returns whether a model counts. An empty filter lets all count.
using ModelFilter = std::function<bool(const StoredModel&)>;

/// Returns false for a model whose source is gated or private, or may be. A model that was put into
/// the folder by hand has no source, and so counts as public.
[[nodiscard]] bool is_public(const StoredModel& model);

/// Returns the manifests of the complete models from `source`: a repository, or a URL without its
/// query.
[[nodiscard]] std::vector<Manifest> shared_manifests(const Store& store, std::string_view source,
                                                     const ModelFilter& counts = {});

/// Returns the manifest of the complete model with this name. One that was put into the folder by
/// hand has no source and no hashes.
[[nodiscard]] std::optional<Manifest> shared_manifest(const Store& store, std::string_view name,
                                                      const ModelFilter& counts = {});

/// Returns whether a file that is no link has this size and hash. If the size fits, it reads the
/// file for as long as `goes_on` allows.
[[nodiscard]] bool has_hash(const std::string& path, std::uint64_t bytes, std::string_view sha256,
                            const std::function<bool()>& goes_on);
/// Returns whether the files of `here` have the sizes and hashes of `wanted`. Reads them whole.
[[nodiscard]] bool has_same_files(const Store& store, const Manifest& here, const Manifest& wanted);

/// An open file of the store. It stays readable if the model is removed or replaced.
class SharedFile {
 public:
  /// Returns null unless `path` is a readable regular file with so many bytes.
  [[nodiscard]] static std::shared_ptr<const SharedFile> open(const std::string& path,
                                                              std::uint64_t bytes);

  SharedFile(const SharedFile&) = delete;
  SharedFile& operator=(const SharedFile&) = delete;

  /// Returns a text that changes when the file does, for a cache of hashes.
  [[nodiscard]] const std::string& version() const { return version_; }
  /// Returns 1 to `count` bytes. The error gives the cause, but not the path.
  [[nodiscard]] Result<std::string> read(std::uint64_t offset, std::size_t count) const;

 private:
  explicit SharedFile(platform::File file) : file_(std::move(file)) {}

  platform::File file_;
  std::string version_;
};

/// The files that may have a certain hash.
struct SharedMatches {
  std::shared_ptr<const SharedFile> listed;  ///< its manifest says so; null: there is none
  /// Without such a file: those of that size that were put into the folder by hand.
  std::vector<std::shared_ptr<const SharedFile>> unlisted;
};
[[nodiscard]] SharedMatches find_shared(const Store& store, std::string_view sha256,
                                        std::uint64_t bytes, const ModelFilter& counts);

}  // namespace murmur::models
