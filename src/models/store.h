#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/catalogue.h"
#include "platform/files.h"

namespace murmur::models {

/// One file of a pulled model.
struct ManifestFile {
  std::string name;  ///< in the models folder
  std::uint64_t bytes = 0;
  std::string sha256;  ///< in hex, of the stored file

  friend bool operator==(const ManifestFile&, const ManifestFile&) = default;
};

/// The description of a pulled model: NAME.json beside it.
struct Manifest {
  std::string name;
  std::string repo;      ///< on the hub; empty for a model from a URL
  std::string quant;     ///< empty: unknown
  std::string revision;  ///< of the repository
  std::string url;       ///< instead of a repository; without its query, which may contain secrets
  std::vector<ManifestFile> files;  ///< not empty; the first is the one to load
  /// Whether its source gives it to anybody. Missing if that is not known.
  std::optional<bool> is_public = {};

  [[nodiscard]] std::uint64_t bytes() const;
  /// Returns whether the last of the files is the model's projector.
  [[nodiscard]] bool has_projector() const;
  /// Returns "OWNER/NAME:QUANT", or the URL.
  [[nodiscard]] std::string source() const;
  friend bool operator==(const Manifest&, const Manifest&) = default;
};

[[nodiscard]] std::string to_json(const Manifest& manifest);
/// Parses a manifest. The error says what is wrong. The result names only files directly in the
/// models folder.
[[nodiscard]] Result<Manifest> manifest_from_json(std::string_view text);

/// A model in the models folder.
struct StoredModel {
  std::string name;
  std::string path;         ///< the file to load
  std::uint64_t bytes = 0;  ///< size of all its files on disk
  /// Missing for a model that was copied there by hand.
  std::optional<Manifest> manifest;
};

/// Returns whether it is this model of the catalogue, by its name or its source.
[[nodiscard]] bool is_known(const StoredModel& model, const KnownModel& known);

/// An incomplete pull.
struct UnfinishedModel {
  std::string name;
  std::uint64_t bytes = 0;  ///< stored so far
};

/// The disk space that arrangements leave for jobs, chats and the system.
inline constexpr std::uint64_t kDiskReserveBytes = 500'000'000;

/// The models folder: a file NAME.gguf for each model, or NAME-00001-of-00003.gguf and so on;
/// mmproj-NAME.gguf if it sees; NAME.json if it was pulled; NAME.link.json (engine/preset.h);
/// FILE.part and FILE.part.json during a pull; locks; `hub` and `failed` (supply.h); and `offers`
/// (daemon/named/shelf.h). Errors are one line that names the path.
class Store {
 public:
  /// Downloads leave `reserve_bytes` of the disk free.
  explicit Store(std::string folder, std::uint64_t reserve_bytes = 0)
      : folder_(std::move(folder)),
        reserve_bytes_(reserve_bytes) {}

  [[nodiscard]] std::uint64_t reserve_bytes() const { return reserve_bytes_; }
  [[nodiscard]] const std::string& folder() const { return folder_; }
  [[nodiscard]] std::string path_of(std::string_view file) const;

  /// Returns the models sorted by name; none if there is no folder.
  [[nodiscard]] std::vector<StoredModel> models() const;
  [[nodiscard]] std::vector<UnfinishedModel> unfinished() const;
  /// Finds a model by its name or its catalogue name; ignores case and ".gguf".
  [[nodiscard]] std::optional<StoredModel> find(std::string_view name) const;

  /// Creates the folder if necessary. Returns nothing if another process pulls or removes the model
  /// now.
  [[nodiscard]] Result<std::optional<FileLock>> lock(const std::string& name);
  /// Registers a model whose files are complete. Deletes the files of its previous version.
  [[nodiscard]] Result<void> keep(const Manifest& manifest);
  /// Lists a model file that lies elsewhere, by a symbolic link. Does nothing if the name is taken,
  /// if the model has several files, or if the folder can't be written: the path still works.
  void link(const std::string& path);
  /// Makes the link `file`, in place of one that dangles. Returns whether it leads to `path`.
  bool link_as(const std::string& file, const std::string& path);
  /// Makes `file` a file of its own with the content of `path`, in place of a link. On one disk,
  /// both share their room. Returns whether that has worked.
  bool adopt_as(const std::string& file, const std::string& path);
  /// Deletes everything of a model, including an incomplete pull. Returns the number of deleted
  /// bytes. Of a linked model, deletes only the link. Requires its lock.
  [[nodiscard]] Result<std::uint64_t> remove(const std::string& name);
  /// Returns the free space on the disk.
  [[nodiscard]] Result<std::uint64_t> free_bytes() const;

 private:
  [[nodiscard]] std::optional<Manifest> manifest_of(const std::string& name) const;

  std::string folder_;
  std::uint64_t reserve_bytes_;
};

/// Returns an error if `bytes` more do not fit.
[[nodiscard]] Result<void> room_for(const Store& store, std::uint64_t bytes);

}  // namespace murmur::models
