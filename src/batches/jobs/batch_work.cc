#include "batches/jobs/batch_work.h"

#include "batches/jobs/contents.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::jobs {
namespace {

/// Bounds the time and the room in the write-ahead log that one step of erasing takes.
constexpr std::int64_t kEraseBytes = 512 << 10;
constexpr std::int64_t kRowBytes = 256;

/// Returns 0 if the batch has ended or was deleted.
std::int64_t open_key(Database& database, const std::string& id) {
  return database.number("SELECT key FROM batches WHERE id = ? AND ended_at = 0", id);
}

/// Erases the first rows of a batch. Returns whether there were any.
bool erase_rows(Database& database, std::int64_t key, const std::string& table,
                const std::string& text_column) {
  std::optional<std::int64_t> last;
  {
    Rows row = database.query("SELECT position, length(CAST(" + text_column + " AS BLOB)) FROM " +
                                  table + " WHERE batch = ? ORDER BY position",
                              key);
    for (std::int64_t bytes = 0; bytes < kEraseBytes && row.next();) {
      last = row.number(0);
      bytes += kRowBytes + row.number(1);
    }
  }
  if (!last) { return false; }
  database.run("DELETE FROM " + table + " WHERE batch = ? AND position <= ?", key, *last);
  database.note_erasure();
  return true;
}

bool erase_lines(Database& database, std::int64_t key) {
  return erase_rows(database, key, "results", "text") ||
         erase_rows(database, key, "lines", "input");
}

bool insert_result(Database& database, std::int64_t key, std::int64_t position,
                   const LineResult& result) {
  return database.run("INSERT OR IGNORE INTO results VALUES (?, ?, ?, ?, ?, ?, ?, ?, crc(?8))", key,
                      position, result.is_success, result.member, result.model, result.input_tokens,
                      result.output_tokens, result.text) > 0;
}

/// Stores the problems, and lets go of the input file.
void close_validation(Database& database, std::int64_t key, const std::vector<Problem>& problems) {
  for (const Problem& problem : problems) {
    database.run("INSERT INTO problems VALUES (?, ?, ?, ?, ?)", key, problem.line, problem.code,
                 problem.param, problem.message);
  }
  if (const auto batch = batch_with_key(database, key)) {
    release_content(database, batch->input_file_id);
  }
}

/// Returns the file's id, or an empty text if it has no content.
std::string add_result_file(Database& database, const BatchRecord& batch, const ResultFile& file,
                            const char* suffix, std::int64_t now) {
  if (file.bytes == 0) { return ""; }
  add_file(database, {file.id, batch.owner, batch.id + suffix, "batch_output", file.bytes, now,
                      now + batch.keep_seconds});
  return file.id;
}

}  // namespace

std::vector<std::string> open_batch_ids(Database& database) {
  std::vector<std::string> ids;
  Rows row = database.query("SELECT id FROM batches WHERE ended_at = 0 ORDER BY key");
  while (row.next()) { ids.push_back(row.text(0)); }
  return ids;
}

std::optional<OpenBatch> open_batch(Database& database, const std::string& id) {
  const std::int64_t key = open_key(database, id);
  std::optional<BatchRecord> record = batch_with_key(database, key);
  Rows row = database.query("SELECT ending, memory FROM batches WHERE key = ?", key);
  if (!record || !row.next()) { return std::nullopt; }
  return OpenBatch{*std::move(record), batch_status_from(row.text(0)), row.text(1)};
}

bool clear_lines(Database& database, const std::string& id) {
  return erase_lines(database,
                     database.number("SELECT key FROM batches WHERE id = ? AND total = 0", id));
}

void add_lines(Database& database, const std::string& id, const std::vector<LineRecord>& lines) {
  const std::int64_t key = open_key(database, id);
  if (key == 0) { return; }
  for (const LineRecord& line : lines) {
    database.run("INSERT OR IGNORE INTO lines VALUES (?, ?, ?, ?, ?, crc(?5))", key, line.position,
                 line.number, line.custom_id, line.input);
    if (line.result) { insert_result(database, key, line.position, *line.result); }
  }
}

void finish_validation(Database& database, const std::string& id,
                       const std::vector<Problem>& problems, std::int64_t now) {
  const std::int64_t key = open_key(database, id);
  const std::int64_t changed = database.run(
      "UPDATE batches SET total = (SELECT count(*) FROM lines WHERE batch = ?1), "
      "failed = (SELECT count(*) FROM results WHERE batch = ?1), in_progress_at = ?2, "
      "status = iif(status = 'validating', 'in_progress', status) WHERE key = ?1 AND total = 0",
      key, now);
  if (changed > 0) { close_validation(database, key, problems); }
}

void end_unvalidated(Database& database, const std::string& id, BatchStatus status,
                     const std::vector<Problem>& problems, std::int64_t now) {
  MURMUR_ASSERT(has_ended(status));
  const std::int64_t key = open_key(database, id);
  const std::optional<OpenBatch> batch = open_batch(database, id);
  const std::int64_t changed = database.run(
      "UPDATE batches SET status = iif(status = 'cancelling', 'cancelled', ?2), ended_at = ?3, "
      "kept_until = ?3 + keep_seconds WHERE key = ?1 AND total = 0",
      key, to_string(status), now);
  if (changed == 0) { return; }
  database.run("INSERT OR IGNORE INTO erasures VALUES (?)", key);
  close_validation(database, key, problems);
  if (batch) { erase_emptied_batches(database, batch->record.input_file_id); }
}

std::vector<LineRecord> read_open_lines(Database& database, const std::string& id,
                                        std::int64_t from, std::size_t count_max,
                                        std::size_t bytes_max) {
  Rows row = database.query(
      // A damaged line fails as an empty request, and read_lines() gives the cause.
      "SELECT position, number, custom_id, iif(intact(input, crc), input, '') FROM lines "
      "WHERE batch = ?1 AND position >= ?2 "
      "AND NOT EXISTS (SELECT 1 FROM results WHERE batch = ?1 AND position = lines.position) "
      "ORDER BY position",
      open_key(database, id), from);
  std::vector<LineRecord> lines;
  for (std::size_t bytes = 0; lines.size() < count_max && bytes < bytes_max && row.next();) {
    lines.push_back({row.number(0), row.number(1), row.text(2), row.text(3), std::nullopt});
    bytes += lines.back().input.size();
  }
  return lines;
}

bool add_result(Database& database, const std::string& id, std::int64_t position,
                const LineResult& result) {
  const std::int64_t key = open_key(database, id);
  if (key == 0 || !insert_result(database, key, position, result)) { return false; }
  database.run(
      "UPDATE batches SET completed = completed + ?1, failed = failed + 1 - ?1, "
      "input_tokens = input_tokens + ?2, output_tokens = output_tokens + ?3 WHERE key = ?4",
      result.is_success, result.input_tokens, result.output_tokens, key);
  if (result.is_success && !result.member.empty()) {
    database.run(
        "INSERT INTO shares VALUES (?, ?, ?, 1) ON CONFLICT DO UPDATE SET lines = lines + 1", key,
        result.member, result.model);
  }
  return true;
}

void keep_memory(Database& database, const std::string& id, const std::string& memory) {
  database.run("UPDATE batches SET memory = ? WHERE id = ?", memory, id);
}

void begin_finalizing(Database& database, const std::string& id, BatchStatus ending,
                      const std::string& last_progress, std::int64_t now) {
  MURMUR_ASSERT(has_ended(ending));
  database.run(
      "UPDATE batches SET ending = iif(status = 'cancelling', 'cancelled', ?2), "
      "finalizing_at = iif(status = 'cancelling', 0, ?3), "
      "status = iif(status = 'cancelling', status, 'finalizing'), last_progress = ?4 "
      "WHERE id = ?1 AND ending = '' AND ended_at = 0",
      id, to_string(ending), now, last_progress);
}

void end_batch(Database& database, const std::string& id, const ResultFile& output,
               const ResultFile& errors, const std::string& last_progress, std::int64_t now) {
  const std::optional<OpenBatch> batch = open_batch(database, id);
  if (!batch) {
    release_content(database, output.id);
    release_content(database, errors.id);
    return;
  }
  MURMUR_ASSERT(batch->ending.has_value());
  const BatchRecord& record = batch->record;
  const std::string output_id = add_result_file(database, record, output, "_output.jsonl", now);
  const std::string error_id = add_result_file(database, record, errors, "_error.jsonl", now);
  database.run(
      "UPDATE batches SET status = ending, ended_at = ?2, kept_until = ?2 + keep_seconds, "
      "output_file_id = ?3, error_file_id = ?4, memory = '', last_progress = ?5 WHERE id = ?1",
      id, now, output_id, error_id, last_progress);
  erase_emptied_batches(database, record.input_file_id);
}

bool expire_batches(Database& database, std::int64_t now) {
  const std::int64_t key = database.number("SELECT key FROM batches WHERE kept_until <= ?", now);
  erase_batch(database, key);
  return key != 0;
}

bool erase_deleted_lines(Database& database) {
  const std::int64_t key = database.number("SELECT batch FROM erasures");
  if (key == 0) { return false; }
  if (!erase_lines(database, key)) { database.run("DELETE FROM erasures WHERE batch = ?", key); }
  return true;
}

}  // namespace murmur::jobs
