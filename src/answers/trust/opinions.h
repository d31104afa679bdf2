#pragma once

#include <span>
#include <string>
#include <vector>

#include "answers/trace/trace.h"
#include "answers/trust/reliability.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns whether a text contains a final answer, anywhere and in any spelling.
[[nodiscard]] bool mentions_answer(const std::string& text, const std::string& answer,
                                   const Asked& asked);

/// Returns what a node can learn from each of these proposals, which have all ended.
///
/// A text without a final answer counts as a wrong answer, so that a member can't escape comparison
/// by writing nonsense or by never stopping. A text counts as no answer if no text has one, if it
/// was cut and had no room to finish, or if it may have been misread: it mentions another text's
/// answer. A refusal is a wrong answer that nobody else shares.
[[nodiscard]] std::vector<Opinion> opinions_of(std::span<const ProposalTrace* const> proposals,
                                               const Asked& asked, bool had_room);

}  // namespace murmur::moa
