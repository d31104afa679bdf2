#include "batches/jobs/contents.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "base/big_endian.h"
#include "base/say.h"
#include "batches/jobs/stored_files.h"
#include "cluster/gossip/datagram.h"
#include "platform/file.h"

namespace murmur::jobs {
namespace {

using platform::File;

/// Makes `errno` the database's fault if a system call has failed.
void expect_success(Database& database, bool has_succeeded) {
  if (!has_succeeded) { database.fail(fault_of_errno(errno, database.folder())); }
}

std::string content_path(const Database& database, const std::string& id) {
  return contents_folder(database.folder()) + "/" + id;
}

/// Returns the size that the rows which need the content give it, or nothing if none does.
std::optional<std::int64_t> needed_size(Database& database, const std::string& id) {
  Rows rows = database.query(
      "SELECT bytes FROM files WHERE id = ?1 UNION ALL "
      "SELECT input_bytes FROM batches WHERE input_file_id = ?1 AND "
      "(task != '' OR (total = 0 AND ended_at = 0))",
      id);
  return rows.next() ? std::optional(rows.number(0)) : std::nullopt;
}

void expect_size(Database& database, const std::string& id, std::int64_t bytes) {
  if (content_size(database, id) != bytes) {
    database.fail({Fault::Kind::Damaged, say("stored_file_damaged", id)});
  }
}

constexpr std::size_t kBlockBytes = 64U << 10U;
constexpr std::size_t kCrcBytes = 4;

std::string read_blocks(Database& database, const std::string& id, std::size_t first,
                        std::size_t count) {
  std::string bytes(count * kBlockBytes, '\0');
  const File file = File::open(content_path(database, id), File::kRead);
  const std::int64_t got = file ? file.read_at(first * kBlockBytes, bytes) : -1;
  expect_success(database, got >= 0);
  bytes.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
  return bytes;
}

std::string crcs_of(std::string_view blocks) {
  std::string crcs;
  for (std::size_t at = 0; at < blocks.size(); at += kBlockBytes) {
    append_big_endian(gossip::crc32(blocks.substr(at, kBlockBytes)), kCrcBytes, crcs);
  }
  return crcs;
}

}  // namespace

std::string contents_folder(const std::string& folder) { return folder + "/contents"; }

std::int64_t content_size(const Database& database, const std::string& id) {
  std::error_code missing;
  const auto bytes = std::filesystem::file_size(content_path(database, id), missing);
  return missing ? -1 : static_cast<std::int64_t>(bytes);
}

void write_content(Database& database, const std::string& id, std::int64_t offset,
                   std::string_view bytes) {
  const auto size = [&] { return std::max<std::int64_t>(content_size(database, id), 0); };
  const std::int64_t before = size();
  if (before < offset) { expect_size(database, id, offset); }
  if (!database.fault()) {
    const auto at = static_cast<std::uint64_t>(offset);
    const File file = File::open(content_path(database, id), File::kWrite | File::kCreate);
    expect_success(database, file && file.resize(at) && file.seek(at) && file.write(bytes));
  }
  database.count_content(size() - before);
}

void append_content(Database& database, const std::string& id, std::string_view bytes) {
  write_content(database, id, std::max<std::int64_t>(content_size(database, id), 0), bytes);
}

void sync_content(Database& database, const std::string& id, std::int64_t bytes) {
  if (bytes == 0) { write_content(database, id, 0, ""); }
  expect_size(database, id, bytes);
  if (database.fault()) { return; }
  const File file = File::open(content_path(database, id), File::kWrite);
  expect_success(database,
                 file && file.sync() && platform::sync_folder(contents_folder(database.folder())));
  std::string crcs;
  for (std::size_t block = 0; std::cmp_less(block * kBlockBytes, bytes); ++block) {
    crcs += crcs_of(read_blocks(database, id, block, 1));
  }
  database.run("INSERT OR REPLACE INTO content_crcs VALUES (?, CAST(? AS BLOB))", id, crcs);
}

std::string read_content(Database& database, const std::string& id, std::int64_t offset,
                         std::size_t bytes_max) {
  const std::optional<std::int64_t> size = needed_size(database, id);
  if (!size || offset >= *size) { return ""; }
  expect_size(database, id, *size);
  if (database.fault()) { return ""; }
  const auto begin = static_cast<std::size_t>(offset);
  const std::size_t count = std::min(bytes_max, static_cast<std::size_t>(*size - offset));
  const std::size_t first = begin / kBlockBytes;
  const std::size_t blocks = ((begin + count + kBlockBytes - 1) / kBlockBytes) - first;
  std::string bytes = read_blocks(database, id, first, blocks);
  Rows crcs = database.query("SELECT substr(crcs, ?, ?) FROM content_crcs WHERE id = ?",
                             1 + (first * kCrcBytes), blocks * kCrcBytes, id);
  if (crcs.next() && crcs.text(0) != crcs_of(bytes)) {
    database.fail({Fault::Kind::Damaged, say("stored_file_damaged", id)});
  }
  bytes.erase(0, begin % kBlockBytes);
  bytes.resize(database.fault() ? 0 : std::min(count, bytes.size()));
  return bytes;
}

void release_content(Database& database, const std::string& id) {
  if (needed_size(database, id)) { return; }
  database.run("DELETE FROM content_crcs WHERE id = ?", id);
  database.remove_after_commit(id);
}

void discard_content(Database& database, const std::string& id) { release_content(database, id); }

void remove_content(Database& database, const std::string& id) {
  const std::int64_t size = content_size(database, id);
  if (size >= 0 && platform::remove_file(content_path(database, id))) {
    database.count_content(-size);
  }
}

void take_stock_of_contents(Database& database) {
  namespace fs = std::filesystem;
  std::vector<std::string> unneeded;
  std::error_code error;
  for (fs::directory_iterator entry(contents_folder(database.folder()), error);
       !error && entry != fs::directory_iterator(); entry.increment(error)) {
    const std::string id = entry->path().filename().string();
    database.count_content(std::max<std::int64_t>(content_size(database, id), 0));
    if (!needed_size(database, id)) { unneeded.push_back(id); }
  }
  // A damaged index can miss a row without an error, and a removal cannot be undone.
  if (!unneeded.empty()) {
    for (const std::string table : {"files", "batches"}) {
      Rows verdict = database.query("PRAGMA integrity_check(" + table + ")");
      if (verdict.next() && verdict.text(0) != "ok") {
        database.fail(fault_of(Fault::Kind::Damaged, database.folder(), "in the table " + table));
      }
    }
  }
  if (database.fault()) { return; }
  for (const std::string& id : unneeded) { remove_content(database, id); }
}

}  // namespace murmur::jobs
