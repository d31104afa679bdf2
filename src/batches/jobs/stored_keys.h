#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "batches/jobs/database.h"

// The requests that came with an Idempotency-Key, and their answers. Each function is for a piece
// of work of Store. `owner` stands for an API key. Times are Unix seconds.
namespace murmur::jobs {

struct KeyRecord {
  std::string owner;
  std::string name;    ///< a digest of the key
  std::string digest;  ///< of the request, which is not stored
  std::int64_t expires_at = 0;
  /// Names the batch or the background response that the request makes. Then there is no answer.
  std::string work_id = {};
  bool is_stream = false;
  std::string content_type = {};
  std::string header_lines = {};
  std::string answer = {};
};

/// How much one owner may have.
struct KeyLimits {
  std::int64_t count = 10'000;
  std::int64_t bytes = std::int64_t{256} << 20U;  ///< of answers
};

/// Stores a key in place of any other with its owner and name. Then deletes that owner's oldest
/// keys until the rest is within the limits, but never the new one.
void add_key(Database& database, const KeyRecord& record, const KeyLimits& limits = {});
/// Returns nothing if the key is unknown or expired.
[[nodiscard]] std::optional<KeyRecord> find_key(Database& database, const std::string& owner,
                                                const std::string& name, std::int64_t now);
void delete_key(Database& database, const std::string& owner, const std::string& name);
/// Deletes a few expired keys. Returns whether there were any.
bool expire_keys(Database& database, std::int64_t now);

}  // namespace murmur::jobs
