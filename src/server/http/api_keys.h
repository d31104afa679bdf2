#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::http {

/// The length of a key; shorter ones could be guessed.
inline constexpr std::size_t kApiKeyBytesMin = 16;
inline constexpr std::size_t kApiKeyBytesMax = 512;

/// Requires visible ASCII without spaces, because a header carries the key. Errors do not repeat
/// it.
[[nodiscard]] Result<void> check_api_key(std::string_view key);
/// Reads a file with one key per line, at least one; ignores empty lines and lines that begin with
/// #. The error names the line, and repeats no key.
[[nodiscard]] Result<std::vector<std::string>> parse_api_keys(std::string_view text);

/// Controls access to a node: allows everybody, or only clients with one of its keys. Stores only
/// the SHA-256 of each key. A comparison takes the same time for every wrong key.
class ApiKeys {
 public:
  ApiKeys() = default;  ///< everybody
  explicit ApiKeys(const std::vector<std::string>& keys);

  /// Returns whether a key is needed at all.
  [[nodiscard]] bool needed() const { return !digests_.empty(); }
  [[nodiscard]] bool hold(std::string_view key) const;

  /// If set, what clients store belongs to this owner, whichever key they have.
  std::string shared_owner;

 private:
  std::vector<std::string> digests_;
};

}  // namespace murmur::http
