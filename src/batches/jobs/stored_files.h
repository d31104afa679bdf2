#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "batches/jobs/database.h"

// Uploaded files and the results of batches. Each function is for a piece of work of Store.
// `owner` is an http::Request::owner, and owners.h says what it reaches. Times are Unix seconds.
namespace murmur::jobs {

/// How long files and ended batches are kept, unless their owner asks for less.
inline constexpr std::int64_t kKeepSeconds = std::int64_t{30} * 24 * 3600;
inline constexpr std::int64_t kFileBytesMax = std::int64_t{200} << 20U;

struct FileRecord {
  std::string id;  ///< from new_id("file-")
  std::string owner;
  std::string filename;
  std::string purpose;
  std::int64_t bytes = 0;
  std::int64_t created_at = 0;
  std::int64_t expires_at = 0;
};

/// Selects a part of a list.
struct Page {
  std::string after;  ///< an id; empty: from the start. An unknown id gives an empty list
  std::size_t limit = 20;
  bool is_oldest_first = false;
};

template <class Record>
struct Listed {
  std::vector<Record> records;
  bool has_more = false;
};

/// Appends to the content of a file that has no record yet (Access::Add). Requires an id from
/// new_id(). Call add_file() after the last piece, or discard_content() after any failure; content
/// without a record is also removed at the next start.
void append_content(Database& database, const std::string& id, std::string_view bytes);
void discard_content(Database& database, const std::string& id);
/// Makes the content durable and the file visible. Requires that `file.bytes` were appended.
void add_file(Database& database, const FileRecord& file);

/// Returns nothing if the file is unknown, expired or another owner's.
[[nodiscard]] std::optional<FileRecord> find_file(Database& database, const std::string& owner,
                                                  const std::string& id, std::int64_t now);
/// `purpose` may be empty: all.
[[nodiscard]] Listed<FileRecord> list_files(Database& database, const std::string& owner,
                                            const std::string& purpose, const Page& page,
                                            std::int64_t now);
/// Returns up to `bytes_max` bytes from `offset`; empty at the end, and if the file was deleted
/// meanwhile. Requires an id that find_file() has found, or the input of a batch with a task.
[[nodiscard]] std::string read_content(Database& database, const std::string& id,
                                       std::int64_t offset, std::size_t bytes_max);
/// Returns false if find_file() would not find it. The content stays for as long as a batch needs
/// it: until the batch is validated, or, if it has a task, until the batch is deleted or emptied.
bool delete_file(Database& database, const std::string& owner, const std::string& id,
                 std::int64_t now);

/// For sweep(). Returns whether it has deleted a file.
bool expire_files(Database& database, std::int64_t now);

}  // namespace murmur::jobs
