#include "batches/jobs/stored_responses.h"

#include <string_view>
#include <utility>

#include "batches/jobs/owners.h"

namespace murmur::jobs {
namespace {

/// Gives a damaged response an empty object, so that it can still be deleted.
std::string select_responses(std::string_view condition) {
  return "SELECT key, id, owner, iif(intact(object, crc), object, ''), keep_seconds, "
         "request_bytes, expires_at IS NOT NULL FROM responses WHERE " +
         std::string(condition);
}

ResponseRecord response_in(const Rows& row) {
  return {.key = row.number(0),
          .id = row.text(1),
          .owner = row.text(2),
          .object = row.text(3),
          .keep_seconds = row.number(4),
          .request_bytes = row.number(5),
          .has_ended = row.number(6) != 0};
}

bool is_unfinished_response(Database& database, std::int64_t key) {
  return database.number("SELECT expires_at IS NULL FROM responses WHERE key = ?", key) != 0;
}

void erase_response_request(Database& database, std::int64_t key) {
  database.run("DELETE FROM response_requests WHERE response = ?", key);
  database.run("DELETE FROM response_files WHERE response = ?", key);
  database.note_erasure();
}

}  // namespace

ResponseRecord add_response(Database& database, ResponseRecord response,
                            const ResponseRequest& request, const EventRange& events) {
  // An expired one may still have this id.
  const std::int64_t old = database.number("SELECT key FROM responses WHERE id = ?", response.id);
  if (old != 0) { delete_response(database, old); }
  database.run(
      "INSERT INTO responses (id, owner, keep_seconds, request_bytes, object, crc) "
      "VALUES (?, ?, ?, ?, ?, crc(?5))",
      response.id, response.owner, response.keep_seconds, response.request_bytes, response.object);
  response.key = database.number("SELECT last_insert_rowid()");
  database.run("INSERT INTO response_requests VALUES (?, ?, ?, crc(?3))", response.key,
               request.seed, request.body);
  for (const RequestFile& file : request.files) {
    database.run("INSERT INTO response_files VALUES (?, ?, ?, ?, ?, ?, ?, ?, crc(?8))",
                 response.key, file.name, file.media_type, file.id, file.param, file.note,
                 static_cast<std::int64_t>(file.is_old ? 1 + file.answers_before : 0), file.bytes);
  }
  append_events(database, response.key, events);
  return response;
}

std::optional<ResponseRecord> find_response(Database& database, const std::string& owner,
                                            const std::string& id, std::int64_t now) {
  Rows row = database.query(
      select_responses("id = ?1 AND (expires_at IS NULL OR expires_at > ?3) AND " + within_reach()),
      id, owner, now);
  if (!row.next()) { return std::nullopt; }
  return response_in(row);
}

std::vector<ResponseRecord> unfinished_responses(Database& database) {
  std::vector<ResponseRecord> responses;
  Rows rows = database.query(select_responses("expires_at IS NULL AND intact(object, crc)"));
  while (rows.next()) { responses.push_back(response_in(rows)); }
  return responses;
}

ResponseRequest response_request(Database& database, std::int64_t key) {
  Rows row = database.query(
      "SELECT checked(body, crc), seed FROM response_requests WHERE response = ?", key);
  if (!row.next()) { return {}; }
  ResponseRequest request{.body = row.text(0), .seed = row.number(1)};
  Rows files = database.query(
      "SELECT name, media_type, id, param, note, is_old, checked(bytes, crc) FROM response_files "
      "WHERE response = ? ORDER BY rowid",
      key);
  while (files.next()) {
    request.files.push_back({.name = files.text(0),
                             .media_type = files.text(1),
                             .id = files.text(2),
                             .param = files.text(3),
                             .note = files.text(4),
                             .is_old = files.number(5) != 0,
                             .bytes = files.text(6),
                             .answers_before = static_cast<std::size_t>(files.number(5) - 1)});
  }
  return request;
}

std::int64_t count_response_start(Database& database, std::int64_t key) {
  database.run("UPDATE responses SET starts = starts + 1 WHERE key = ?", key);
  return database.number("SELECT starts FROM responses WHERE key = ?", key);
}

void append_events(Database& database, std::int64_t key, const EventRange& events) {
  if (!is_unfinished_response(database, key)) { return; }
  std::int64_t number = events.first;
  for (const ResponseEvent& event : events.events) {
    database.run("INSERT OR IGNORE INTO response_events VALUES (?, ?, ?, ?, crc(?4))", key,
                 number++, event.name, event.json);
  }
}

void end_response(Database& database, std::int64_t key, const std::string& object,
                  std::int64_t now) {
  database.run(
      "UPDATE responses SET object = ?, crc = crc(?1), expires_at = ? + keep_seconds "
      "WHERE key = ? AND expires_at IS NULL",
      object, now, key);
  erase_response_request(database, key);
}

EventPage read_events(Database& database, std::int64_t key, std::int64_t first,
                      std::size_t bytes_max) {
  EventPage page;
  if (database.number("SELECT count(*) FROM responses WHERE key = ?", key) == 0) { return page; }
  page.rest =
      is_unfinished_response(database, key) ? EventPage::Rest::ToCome : EventPage::Rest::None;
  Rows rows = database.query(
      "SELECT name, checked(json, crc) FROM response_events WHERE response = ? AND number >= ? "
      "ORDER BY number",
      key, first);
  for (std::size_t bytes = 0; rows.next(); bytes += page.events.back().json.size()) {
    if (bytes > bytes_max) {
      page.rest = EventPage::Rest::Stored;
      break;
    }
    page.events.push_back({rows.text(0), rows.text(1)});
  }
  return page;
}

void delete_response(Database& database, std::int64_t key) {
  database.run(
      "DELETE FROM idempotency_keys WHERE work_id = (SELECT id FROM responses WHERE key = ?)", key);
  database.run("DELETE FROM response_events WHERE response = ?", key);
  database.run("DELETE FROM responses WHERE key = ?", key);
  erase_response_request(database, key);
}

bool expire_responses(Database& database, std::int64_t now) {
  constexpr int kAtOnce = 8;
  for (int count = 0; count < kAtOnce; ++count) {
    const std::int64_t key =
        database.number("SELECT key FROM responses WHERE expires_at <= ? LIMIT 1", now);
    if (key == 0) { return count > 0; }
    delete_response(database, key);
  }
  return true;
}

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
      "content_type, header_lines, bytes, answer, crc) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, "
      "crc(?10))",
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
      "SELECT digest, expires_at, work_id, is_stream, content_type, header_lines, checked(answer, "
      "crc) "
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

KeptAnswers kept_answers(Database& database, const std::string& owner, std::int64_t now) {
  Rows row = database.query(
      "SELECT count(*), ifnull(max(seconds), 0) FROM ("
      "SELECT ifnull(expires_at - ?2, keep_seconds) AS seconds FROM responses WHERE owner = ?1 "
      "UNION ALL SELECT expires_at - ?2 FROM idempotency_keys WHERE owner = ?1 AND bytes > 0"
      ") WHERE seconds > 0",
      owner, now);
  return row.next() ? KeptAnswers{row.number(0), row.number(1)} : KeptAnswers{};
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
