#pragma once

#include <string>
#include <vector>

#include "cli/terminal/layout.h"
#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a sentence for each model that is split or waits for memory, and then one for each
/// member that lends. `for_programs`: members have the names that never change.
[[nodiscard]] std::vector<std::string> lending_lines(const http::ClusterView& view,
                                                     bool for_programs);

/// Returns what the member's model is best at, such as "numbers 82%". Without such a kind of
/// question it says why: "exam...", "(weak)", "(outvoted)", or "-" if too little is known.
[[nodiscard]] std::string best_skill_text(const http::PeerView& member);

/// Returns a table with all figures for each member and kind of question. `names` has the text that
/// stands for each member.
[[nodiscard]] Table skills_table(const std::vector<http::PeerView>& members,
                                 const std::vector<std::string>& names);

}  // namespace murmur::cli
