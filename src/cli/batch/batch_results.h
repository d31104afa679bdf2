#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/batch/batch_client.h"
#include "cli/terminal/output.h"

// In these functions, `out` is the value of --out. If it is empty, it means standard output.
namespace murmur::cli {

/// Returns whether results for `out` would go into the regular file at `path`.
[[nodiscard]] bool is_destination(const std::string& out, const std::string& path);

/// Checks that results can be written, before the work begins. Changes no file.
[[nodiscard]] Result<void> check_destination(const std::string& out);

/// Writes a batch's results so far. Returns the records that failed or were cut off, if the batch
/// has ended. With a `folder`, the results are a table of its files, or JSON lines if `out` is
/// named so.
[[nodiscard]] Result<BatchFaults, AskFailure> write_batch_results(
    BatchClient& client, const BatchStatus& batch, const std::vector<FolderEntry>& folder,
    const std::string& out, Output& output);

}  // namespace murmur::cli
