#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "models/hub.h"
#include "models/pull_plan.h"
#include "models/transfer_error.h"
#include "models/web_client.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"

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

  [[nodiscard]] const PartOrigin& origin() const { return origin_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  /// Returns whether the existing bytes can be the beginning of `wanted`.
  [[nodiscard]] bool can_become(const PartOrigin& wanted) const;
  /// Empties the part.
  [[nodiscard]] Result<void> restart();
  /// Saves which file it is a part of.
  [[nodiscard]] Result<void> set_origin(PartOrigin origin);

  /// Hashes what existed when the part was opened, and asks `goes_on` after each piece. Must
  /// succeed before append() and finish().
  [[nodiscard]] Result<void> hash_kept(const std::function<bool()>& goes_on);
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
  PartFile(std::string path, platform::File file, std::uint64_t bytes);
  [[nodiscard]] Error failed(const char* what) const;
  [[nodiscard]] std::string part() const { return path_ + ".part"; }
  [[nodiscard]] std::string note() const { return path_ + ".part.json"; }

  std::string path_;
  platform::File file_;
  std::uint64_t bytes_;
  std::uint64_t hashed_ = 0;
  std::string beginning_;  // the first bytes
  std::unique_ptr<crypto::Sha256> hash_;
  PartOrigin origin_;
};

/// Loads one file into its part. All arguments must outlive this object.
class FilePull {
 public:
  FilePull(WebClient& client, const Hub& hub, const Store& store, const PlannedFile& file,
           PartFile& part);

  /// Returns what is known of the whole file: from the plan, and from servers since.
  [[nodiscard]] const PartOrigin& wanted() const { return wanted_; }
  /// Keeps the existing part if it can be continued.
  [[nodiscard]] Result<void> begin();
  [[nodiscard]] bool is_whole() const { return wanted_.bytes == part_.bytes(); }
  /// Requests the missing rest once. Returns nothing if the file is then complete. Requires that
  /// the part is hashed.
  [[nodiscard]] std::optional<TransferError> attempt();

 private:
  /// Returns the headers that ask for the missing rest.
  [[nodiscard]] std::vector<std::string> range() const;
  /// Returns whether the body is wanted. If not, and it is not a redirect, `error_` says why.
  bool on_head(const WebHead& head);
  bool on_bytes(std::string_view bytes);
  [[nodiscard]] std::optional<TransferError> learn_bytes(std::optional<std::uint64_t> bytes);
  /// Uses the last head to find where the body starts in the file, or returns why it is useless.
  [[nodiscard]] std::optional<TransferError> place_body(const WebHead& head);
  [[nodiscard]] std::optional<TransferError> go_on_from(const WebHead& head);
  [[nodiscard]] std::optional<TransferError> start_again(const std::string& why);
  [[nodiscard]] std::optional<TransferError> make_sure_of_room();

  WebClient& client_;
  const Hub& hub_;
  const Store& store_;
  const PlannedFile& file_;
  PartFile& part_;
  PartOrigin wanted_;
  std::string shown_;  // in errors
  std::optional<TransferError> error_;
};

}  // namespace murmur::models
