#include "batches/jobs/stored_keys.h"

namespace murmur::jobs {
namespace {

/// Returns the newest of the keys that must go; 0 if the owner is within the limits.
std::int64_t last_surplus_key(Database& database, const std::string& owner,
                              const KeyLimits& limits) {
  Rows rows = database.query(
      "SELECT key, bytes FROM idempotency_keys WHERE owner = ? ORDER BY key DESC", owner);
  std::int64_t bytes = 0;
  for (std::int64_t count = 1; rows.next(); ++count) {
    bytes += rows.number(1);
    if (count > 1 && (count > limits.count || bytes > limits.bytes)) { return rows.number(0); }
  }
  return 0;
}

}  // namespace

void add_key(Database& database, const KeyRecord& record, const KeyLimits& limits) {
  delete_key(database, record.owner, record.name);
  database.run(
      "INSERT INTO idempotency_keys (owner, name, digest, expires_at, work_id, is_stream, "
      "content_type, header_lines, bytes, answer) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
      record.owner, record.name, record.digest, record.expires_at, record.work_id, record.is_stream,
      record.content_type, record.header_lines, record.answer.size(), record.answer);
  if (const std::int64_t last = last_surplus_key(database, record.owner, limits); last != 0) {
    database.run("DELETE FROM idempotency_keys WHERE owner = ? AND key <= ?", record.owner, last);
    database.note_erasure();
  }
}

std::optional<KeyRecord> find_key(Database& database, const std::string& owner,
                                  const std::string& name, std::int64_t now) {
  Rows row = database.query(
      "SELECT digest, expires_at, work_id, is_stream, content_type, header_lines, answer "
      "FROM idempotency_keys WHERE owner = ? AND name = ? AND expires_at > ?",
      owner, name, now);
  if (!row.next()) { return std::nullopt; }
  return KeyRecord{.owner = owner,
                   .name = name,
                   .digest = row.text(0),
                   .expires_at = row.number(1),
                   .work_id = row.text(2),
                   .is_stream = row.number(3) != 0,
                   .content_type = row.text(4),
                   .header_lines = row.text(5),
                   .answer = row.text(6)};
}

void delete_key(Database& database, const std::string& owner, const std::string& name) {
  if (database.run("DELETE FROM idempotency_keys WHERE owner = ? AND name = ?", owner, name) > 0) {
    database.note_erasure();
  }
}

bool expire_keys(Database& database, std::int64_t now) {
  const std::int64_t deleted = database.run(
      "DELETE FROM idempotency_keys WHERE key IN "
      "(SELECT key FROM idempotency_keys WHERE expires_at <= ? LIMIT 64)",
      now);
  if (deleted > 0) { database.note_erasure(); }
  return deleted > 0;
}

}  // namespace murmur::jobs
