#pragma once

#include <string>
#include <string_view>

#include "api/batches/objects.h"
#include "node/batch/terms.h"

// The progress of a batch as the API shows it, and as the store keeps it once no more lines run.
namespace murmur::daemon {

/// Leaves the members' display names empty.
[[nodiscard]] openai::BatchProgress shown_progress(const batch::Progress& progress);

[[nodiscard]] std::string last_progress_json(const batch::Progress& progress);
/// Returns the speed and the members, without their lines. Skips what it cannot read.
[[nodiscard]] openai::BatchProgress parse_last_progress(std::string_view json);

}  // namespace murmur::daemon
