#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "documents/markup/tree.h"

struct zip;

namespace murmur::extract {

/// A ZIP archive in memory, whose XML files are parsed while they are unpacked. A file that is not
/// there is empty. After a failure all are, and failure() says why.
class Archive {
 public:
  /// The most that is unpacked from one archive, whatever sizes it declares.
  static constexpr std::uint64_t kUnpackedBytesMax = 400U << 20U;

  /// Returns nothing if the archive is damaged. `bytes` must outlive it.
  [[nodiscard]] static std::optional<Archive> open(std::string_view bytes);

  [[nodiscard]] bool has(const std::string& path) const;
  [[nodiscard]] std::vector<std::string> paths() const;

  [[nodiscard]] std::string bytes_of(const std::string& path);
  [[nodiscard]] Node tree_of(const std::string& path);
  void parse(const std::string& path, const XmlReader& reader);
  /// Fails unless the file is there. Call it for those whose loss would lose text.
  void require(const std::string& path);
  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }

 private:
  explicit Archive(zip* archive);
  void unpack(const std::string& path, const std::function<bool(ReadSome)>& take);

  std::unique_ptr<zip, void (*)(zip*)> archive_;
  std::uint64_t unpacked_bytes_ = 0;
  std::optional<Error> failure_;
};

/// Returns the path in an archive that a link in the file `from` names.
[[nodiscard]] std::string linked_path(const std::string& from, std::string_view link);

/// One XML file of an Office document, and the others that it names (ECMA-376, part 2).
class OfficePart {
 public:
  /// The archive must outlive it. An empty path stands for the document as a whole.
  OfficePart(Archive& archive, std::string path);

  [[nodiscard]] Archive& archive() const { return *archive_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] Node tree() const { return archive_->tree_of(path_); }

  /// Returns the path with this id, or an empty one.
  [[nodiscard]] std::string path_of(std::string_view id) const;
  /// Returns the paths whose type ends in this word, such as "comments".
  [[nodiscard]] std::vector<std::string> paths_of(std::string_view type) const;
  /// Returns the first of them, or else `usual`.
  [[nodiscard]] std::string first_of(std::string_view type, const std::string& usual = "") const;

 private:
  struct Link {
    std::string type;
    std::string path;
  };

  Archive* archive_;
  std::string path_;
  std::map<std::string, Link, std::less<>> links_;
};

}  // namespace murmur::extract
