#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "batches/jobs/database.h"

// The bytes of stored files. Each is a file in the store's subfolder "contents", named by its id.
// It is written before its row is committed, and removed after its row is gone.
namespace murmur::jobs {

[[nodiscard]] std::string contents_folder(const std::string& folder);

/// Writes `bytes` at `offset` and drops what was behind, so it can be repeated after a fault.
/// Creates the content if necessary.
void write_content(Database& database, const std::string& id, std::int64_t offset,
                   std::string_view bytes);
/// Returns -1 if there is no such content.
[[nodiscard]] std::int64_t content_size(const Database& database, const std::string& id);
/// Makes a content safe from a power cut, and notes its checksums. Fails the work unless it has
/// `bytes`.
void sync_content(Database& database, const std::string& id, std::int64_t bytes);

/// Has the content removed after the commit, unless a file or a batch still needs it.
void release_content(Database& database, const std::string& id);
/// Removes the content now.
void remove_content(Database& database, const std::string& id);
/// Removes the contents that nothing needs, which a crash has left, and counts the others. Requires
/// that none is being written.
void take_stock_of_contents(Database& database);

}  // namespace murmur::jobs
