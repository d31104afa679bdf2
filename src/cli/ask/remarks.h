#pragma once

#include <vector>

#include "base/sentence.h"
#include "cli/ask/answer.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"

namespace murmur::cli {

/// Returns the node's reasons to doubt an answer. An older node gives none. Their text is not safe
/// to print.
[[nodiscard]] std::vector<Sentence> remarks_on(const Answer& answer);

/// Returns whether a remark is likely to hold for the next answers, too.
[[nodiscard]] bool is_about_cluster(const Sentence& remark);

inline constexpr const char* kShutOut =
    "this device is alone, because the others have another key; see murmur peers";
/// Returns whether the node answered alone, and has missed a change of its cluster's key. Asks it.
[[nodiscard]] bool is_shut_out(AskPlace place, const NodeAddress& node, const Answer& answer);

}  // namespace murmur::cli
