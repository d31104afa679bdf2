#pragma once

#include "answers/run/trace.h"
#include "answers/votes/asked.h"
#include "base/sentence.h"

// Parts of the sentences about a run.
namespace murmur::moa {

/// Returns "open questions", "facts", "numbers" or "multiple choice".
[[nodiscard]] Sentence say_kind(Wanted kind);
/// Returns what became of a generation: "desk late (it was busy with other questions)".
[[nodiscard]] Sentence say_outcome(const ProposalTrace& generation);

}  // namespace murmur::moa
