#include "batches/jobs/stored_batches.h"

#include <algorithm>
#include <array>

#include "batches/jobs/batch_work.h"
#include "batches/jobs/contents.h"
#include "batches/jobs/owners.h"
#include "batches/jobs/paging.h"

namespace murmur::jobs {
namespace {

constexpr std::array<std::string_view, 8> kStatusNames{"validating", "in_progress", "finalizing",
                                                       "cancelling", "completed",   "failed",
                                                       "expired",    "cancelled"};

/// Takes the owner as ?2 and the time as ?3.
std::string visible_batches() {
  return "SELECT key FROM batches WHERE kept_until > ?3 AND " + within_reach();
}

std::int64_t visible_key(Database& database, const std::string& owner, const std::string& id,
                         std::int64_t now) {
  return database.number(visible_batches() + " AND id = ?1", id, owner, now);
}

void read_details(Database& database, std::int64_t key, BatchRecord& batch) {
  Rows problems = database.query(
      "SELECT line, code, param, message FROM problems WHERE batch = ? ORDER BY rowid", key);
  while (problems.next()) {
    batch.problems.push_back(
        {problems.number(0), problems.text(1), problems.text(2), problems.text(3)});
  }
  Rows shares = database.query(
      "SELECT member, model, lines FROM shares WHERE batch = ? ORDER BY member, model", key);
  while (shares.next()) {
    batch.shares.push_back({shares.text(0), shares.text(1), shares.number(2)});
  }
}

}  // namespace

std::string_view to_string(BatchStatus status) {
  return kStatusNames.at(static_cast<std::size_t>(status));
}

std::optional<BatchStatus> batch_status_from(std::string_view name) {
  const auto* const found = std::ranges::find(kStatusNames, name);
  if (found == kStatusNames.end()) { return std::nullopt; }
  return static_cast<BatchStatus>(found - kStatusNames.begin());
}

std::int64_t batch_key(Database& database, const std::string& id) {
  return database.number("SELECT key FROM batches WHERE id = ?", id);
}

std::optional<BatchRecord> batch_with_key(Database& database, std::int64_t key) {
  Rows row = database.query(
      "SELECT status, id, owner, endpoint, input_file_id, filename, models, task, metadata, "
      "output_file_id, error_file_id, last_progress, keep_seconds, created_at, expires_at, "
      "in_progress_at, finalizing_at, cancelling_at, ended_at, total, completed, failed, "
      "input_tokens, output_tokens FROM batches WHERE key = ?",
      key);
  if (!row.next()) { return std::nullopt; }
  const std::optional<BatchStatus> status = batch_status_from(row.text(0));
  if (!status) {
    database.fail(fault_of(Fault::Kind::Damaged, database.folder(), "a batch has no status"));
    return std::nullopt;
  }
  BatchRecord batch;
  batch.status = *status;
  int column = 0;
  for (std::string* text : {&batch.id, &batch.owner, &batch.endpoint, &batch.input_file_id,
                            &batch.filename, &batch.models, &batch.task, &batch.metadata,
                            &batch.output_file_id, &batch.error_file_id, &batch.last_progress}) {
    *text = row.text(++column);
  }
  for (std::int64_t* number :
       {&batch.keep_seconds, &batch.created_at, &batch.expires_at, &batch.in_progress_at,
        &batch.finalizing_at, &batch.cancelling_at, &batch.ended_at, &batch.total, &batch.completed,
        &batch.failed, &batch.input_tokens, &batch.output_tokens}) {
    *number = row.number(++column);
  }
  read_details(database, key, batch);
  return batch;
}

void erase_batch(Database& database, std::int64_t key) {
  const std::optional<BatchRecord> batch = batch_with_key(database, key);
  if (!batch) { return; }
  keep_place(database, "batches", batch->id);
  keep_place(database, "files", batch->output_file_id);
  keep_place(database, "files", batch->error_file_id);
  database.run("DELETE FROM batches WHERE key = ?", key);
  database.run("DELETE FROM idempotency_keys WHERE 'batch_' || work_id = ?", batch->id);
  database.run("DELETE FROM problems WHERE batch = ?", key);
  database.run("DELETE FROM shares WHERE batch = ?", key);
  database.run("INSERT OR IGNORE INTO erasures VALUES (?)", key);
  database.run("DELETE FROM files WHERE id IN (?, ?)", batch->output_file_id, batch->error_file_id);
  for (const std::string& file :
       {batch->input_file_id, batch->output_file_id, batch->error_file_id}) {
    if (!file.empty()) { release_content(database, file); }
  }
  database.note_erasure();
}

namespace {

std::vector<std::int64_t> batches_of_file(Database& database, const std::string& file_id) {
  std::vector<std::int64_t> keys;
  Rows rows = database.query(
      "SELECT key FROM batches WHERE ? IN (input_file_id, output_file_id, error_file_id)", file_id);
  while (rows.next()) { keys.push_back(rows.number(0)); }
  return keys;
}

}  // namespace

bool is_emptied(Database& database, const BatchRecord& batch) {
  return batch.ended_at != 0 &&
         database.number("SELECT count(*) FROM files WHERE id IN (?, ?, ?)", batch.input_file_id,
                         batch.output_file_id, batch.error_file_id) == 0;
}

void erase_emptied_batches(Database& database, const std::string& file_id) {
  for (const std::int64_t key : batches_of_file(database, file_id)) {
    const std::optional<BatchRecord> batch = batch_with_key(database, key);
    if (!batch || !is_emptied(database, *batch)) { continue; }
    database.run("UPDATE batches SET task = '' WHERE key = ?", key);
    database.run("INSERT OR IGNORE INTO erasures VALUES (?)", key);
    release_content(database, batch->input_file_id);
  }
}

std::vector<std::string> batches_with_copy(Database& database, const std::string& file_id) {
  constexpr std::size_t kNamedMax = 10;
  std::vector<std::string> ids;
  for (const std::int64_t key : batches_of_file(database, file_id)) {
    const std::optional<BatchRecord> batch = batch_with_key(database, key);
    if (batch && !is_emptied(database, *batch)) { ids.push_back(batch->id); }
    if (ids.size() == kNamedMax) { break; }
  }
  return ids;
}

void add_batch(Database& database, const BatchRecord& batch) {
  // A node that was off for longer than the window still gets the time to write the results.
  const std::int64_t kept_until = batch.expires_at + std::max(batch.keep_seconds, kKeepSeconds);
  database.run(
      "INSERT INTO batches (id, owner, status, endpoint, input_file_id, input_bytes, filename, "
      "models, task, metadata, keep_seconds, kept_until, created_at, expires_at) VALUES "
      "(?1, ?2, 'validating', ?3, ?4, (SELECT bytes FROM files WHERE id = ?4), ?5, ?6, ?7, ?8, ?9, "
      "?10, ?11, ?12)",
      batch.id, batch.owner, batch.endpoint, batch.input_file_id, batch.filename, batch.models,
      batch.task, batch.metadata, batch.keep_seconds, kept_until, batch.created_at,
      batch.expires_at);
}

OpenBatches count_open_batches(Database& database, const std::string& owner) {
  return {.own = database.number("SELECT count(*) FROM batches WHERE ended_at = 0 AND owner = ?",
                                 owner),
          .all = database.number("SELECT count(*) FROM batches WHERE ended_at = 0")};
}

std::optional<BatchRecord> find_batch(Database& database, const std::string& owner,
                                      const std::string& id, std::int64_t now) {
  return batch_with_key(database, visible_key(database, owner, id, now));
}

Listed<BatchRecord> list_batches(Database& database, const std::string& owner, const Page& page,
                                 std::int64_t now) {
  const std::string sql = visible_batches() + page_clause(page);
  const std::int64_t after = place_of(database, "batches", owner, page.after);
  return read_page<BatchRecord>(
      database.query(sql, after, owner, now), page, [&database](const Rows& row) {
        return batch_with_key(database, row.number(0)).value_or(BatchRecord());
      });
}

std::optional<BatchRecord> cancel_batch(Database& database, const std::string& owner,
                                        const std::string& id, std::int64_t now) {
  const std::int64_t key = visible_key(database, owner, id, now);
  database.run(
      "UPDATE batches SET status = 'cancelling', cancelling_at = ? "
      "WHERE key = ? AND status IN ('validating', 'in_progress')",
      now, key);
  return batch_with_key(database, key);
}

bool delete_batch(Database& database, const std::string& owner, const std::string& id,
                  std::int64_t now) {
  const std::int64_t key = visible_key(database, owner, id, now);
  erase_batch(database, key);
  return key != 0;
}

std::vector<LineRecord> read_lines(Database& database, const std::string& id, std::int64_t from,
                                   std::size_t bytes_max) {
  Rows row = database.query(
      // A damaged line costs only itself.
      "SELECT position, number, custom_id, iif(is_whole, input, ''), is_success * is_whole, "
      "iif(is_whole, text, json_object('id', 'damaged', 'custom_id', custom_id, 'response', NULL, "
      "'error', json_object('code', 'stored_text_damaged', 'message', ?3))), "
      "member, model, input_tokens, output_tokens FROM ("
      "SELECT *, intact(input, lines.crc) AND intact(text, results.crc) AS is_whole "
      "FROM lines LEFT JOIN results USING (batch, position) "
      "WHERE batch = (SELECT key FROM batches WHERE id = ?1 AND total > 0) AND position >= ?2) "
      "ORDER BY position",
      id, from, say("stored_text_damaged").text());
  std::vector<LineRecord> lines;
  for (std::size_t bytes = 0; (lines.empty() || bytes < bytes_max) && row.next();) {
    LineRecord line{row.number(0), row.number(1), row.text(2), row.text(3), std::nullopt};
    if (!row.is_null(4)) {
      line.result = {row.number(4) != 0, row.text(5),   row.text(6),
                     row.text(7),        row.number(8), row.number(9)};
      bytes += line.result->text.size();
    }
    bytes += sizeof(line) + line.custom_id.size() + line.input.size();
    lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace murmur::jobs
