#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/ask/attached_file.h"
#include "cli/batch/large_file.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

struct FolderEntry {
  std::string name;
  std::uint64_t line = 0;  ///< of its record; 0: it has none
  std::string cause = {};  ///< why it has none
};

/// Appends a JSON line {"file", "text"} for each file that has text, which a child process extracts
/// as for documents. Names the other files on `notes`. Returns an entry for each file, but stops
/// once `records` is too large for a batch.
[[nodiscard]] Result<std::vector<FolderEntry>> write_folder_records(
    const std::vector<AttachedFile>& files, LargeFile& records, Output& notes);

}  // namespace murmur::cli
