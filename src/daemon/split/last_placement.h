#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "node/split/placement.h"

// The file `split` in a data folder has the last placement of a split model: a line with the
// model's hash, and a line "LAYERS NAME" for each device. Losing it only costs a transfer.
namespace murmur::daemon {

/// Returns no shares if the file is missing, damaged, or about another model. Their bytes are 0.
[[nodiscard]] std::vector<split::Share> last_placement(const std::string& data_folder,
                                                       const std::string& model_hash);

[[nodiscard]] Result<void> keep_placement(const std::string& data_folder,
                                          const std::string& model_hash,
                                          const std::vector<split::Share>& shares);

}  // namespace murmur::daemon
