#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "net/crypto/sha256.h"

namespace murmur::models {

/// Identifies the file that a part belongs to, so that only the rest of the same file is appended.
struct PartOrigin {
  std::string source;  ///< its URL without the query
  std::string sha256;  ///< of the whole file, in hex; empty: unknown
  std::string etag;    ///< from the server that sent it (RFC 9110 8.8.3); may be empty
  std::optional<std::uint64_t> bytes;  ///< of the whole file

  /// Returns whether the tag identifies the exact bytes, which weak tags ("W/...") do not.
  [[nodiscard]] bool has_strong_etag() const { return etag.starts_with('"'); }
};

/// A file that is being loaded: FILE.part, with its origin in FILE.part.json. It is hashed as it
/// grows. It remains after this object is destroyed, so that another one can continue. The caller
/// must hold the model's lock. Errors are one line that names the path and the cause.
class PartFile {
 public:
  /// Opens the part for the whole file `path`, or creates an empty one.
  [[nodiscard]] static Result<PartFile> open(const std::string& path);
  ~PartFile();
  PartFile(PartFile&& other) noexcept;
  PartFile& operator=(PartFile&&) = delete;

  [[nodiscard]] const PartOrigin& origin() const { return origin_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  /// Returns whether the existing bytes can be the beginning of `wanted`.
  [[nodiscard]] bool can_become(const PartOrigin& wanted) const;
  /// Empties the part.
  [[nodiscard]] Result<void> restart();
  /// Saves which file it is a part of.
  [[nodiscard]] Result<void> set_origin(PartOrigin origin);

  /// Hashes a piece of what existed when the part was opened. Returns true if there is more. Must
  /// be called until it returns false before append() and finish().
  [[nodiscard]] Result<bool> hash_more();
  [[nodiscard]] std::uint64_t hashed() const { return hashed_; }

  /// After a failed write, the first of the bytes may have been written.
  [[nodiscard]] Result<void> append(std::string_view bytes);
  /// Returns whether it begins like a GGUF file, as far as it goes.
  [[nodiscard]] bool may_be_gguf() const;
  /// Syncs everything to disk and returns the SHA-256 in hex.
  [[nodiscard]] Result<std::string> finish();
  /// Turns the part into the whole file, and replaces an older one. Call it after finish().
  [[nodiscard]] Result<void> become_whole();
  /// Deletes the part.
  void discard();

 private:
  PartFile(std::string path, int descriptor, std::uint64_t bytes);
  [[nodiscard]] Error failed(const char* what) const;
  [[nodiscard]] std::string part() const { return path_ + ".part"; }
  [[nodiscard]] std::string note() const { return path_ + ".part.json"; }

  std::string path_;
  int descriptor_;  // -1: moved from
  std::uint64_t bytes_;
  std::uint64_t hashed_ = 0;
  std::string beginning_;  // the first bytes
  std::unique_ptr<crypto::Sha256> hash_;
  PartOrigin origin_;
};

}  // namespace murmur::models
