#pragma once

#include <string>
#include <vector>

#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a sentence for each model that is split or waits for memory, and then one for each
/// member that lends. `for_programs`: members have the names that never change.
[[nodiscard]] std::vector<std::string> lending_lines(const http::ClusterView& view,
                                                     bool for_programs);

}  // namespace murmur::cli
