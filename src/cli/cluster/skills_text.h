#pragma once

#include <string>
#include <vector>

#include "cli/terminal/table.h"
#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns what the member's model is best at, such as "numbers 82%". Without such a kind of
/// question it says why: "exam...", "(weak)", "(outvoted)", or "-" if too little is known.
[[nodiscard]] std::string best_skill_text(const http::PeerView& member);

/// Returns a table with all figures for each member and kind of question. `names` has the text that
/// stands for each member.
[[nodiscard]] Table skills_table(const std::vector<http::PeerView>& members,
                                 const std::vector<std::string>& names);

}  // namespace murmur::cli
