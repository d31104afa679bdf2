#pragma once

#include <string>

#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"
#include "cli/ask/question.h"
#include "http/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a note if the member with the largest model is away, because answers are then worse than
/// usual. Returns an empty text if a model of at least half that size is there.
[[nodiscard]] std::string absence_note(const http::ClusterView& view);

/// Asks the node for its members, and returns absence_note(). Returns an empty text if the node
/// does not tell them, or if the question was only for its own model.
[[nodiscard]] std::string fetch_absence_note(AskPlace place, const NodeAddress& node,
                                             const Question& question);

}  // namespace murmur::cli
