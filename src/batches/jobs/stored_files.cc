#include "batches/jobs/stored_files.h"

#include "batches/jobs/contents.h"
#include "batches/jobs/owners.h"
#include "batches/jobs/paging.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::jobs {
namespace {

/// Takes the owner as ?2 and the time as ?3.
std::string visible_files() {
  return "SELECT id, owner, filename, purpose, bytes, created_at, expires_at FROM files "
         "WHERE expires_at > ?3 AND " +
         within_reach();
}

FileRecord file_of(const Rows& row) {
  return {row.text(0),   row.text(1),   row.text(2),  row.text(3),
          row.number(4), row.number(5), row.number(6)};
}

void erase_file(Database& database, const std::string& id) {
  keep_place(database, "files", id);
  database.run("DELETE FROM files WHERE id = ?", id);
  database.note_erasure();
  erase_emptied_batches(database, id);
  release_content(database, id);
}

}  // namespace

void add_file(Database& database, const FileRecord& file) {
  sync_content(database, file.id, file.bytes);
  database.run(
      "INSERT INTO files (id, owner, filename, purpose, bytes, created_at, expires_at) "
      "VALUES (?, ?, ?, ?, ?, ?, ?)",
      file.id, file.owner, file.filename, file.purpose, file.bytes, file.created_at,
      file.expires_at);
}

std::optional<FileRecord> find_file(Database& database, const std::string& owner,
                                    const std::string& id, std::int64_t now) {
  Rows rows = database.query(visible_files() + " AND id = ?1", id, owner, now);
  return rows.next() ? std::optional(file_of(rows)) : std::nullopt;
}

Listed<FileRecord> list_files(Database& database, const std::string& owner,
                              const std::string& purpose, const Page& page, std::int64_t now) {
  const std::string sql = visible_files() + " AND ?4 IN ('', purpose)" + page_clause(page);
  const std::int64_t after = place_of(database, "files", owner, page.after);
  return read_page<FileRecord>(database.query(sql, after, owner, now, purpose), page, file_of);
}

bool delete_file(Database& database, const std::string& owner, const std::string& id,
                 std::int64_t now) {
  if (!find_file(database, owner, id, now)) { return false; }
  erase_file(database, id);
  return true;
}

bool expire_files(Database& database, std::int64_t now) {
  std::vector<std::string> ids;
  Rows rows = database.query("SELECT id FROM files WHERE expires_at <= ? LIMIT 16", now);
  while (rows.next()) { ids.push_back(rows.text(0)); }
  for (const std::string& id : ids) { erase_file(database, id); }
  return !ids.empty();
}

}  // namespace murmur::jobs
