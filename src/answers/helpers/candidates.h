#pragma once

#include <cstddef>
#include <vector>

#include "answers/run/machine.h"

// Which members suit a run.
namespace murmur::moa {

/// Returns the tokens that a member's context must hold for a conversation and its answer.
[[nodiscard]] std::size_t context_needed(const prompt::Conversation& conversation,
                                         const prompt::Sampling& sampling);

/// Returns the kind of question for the choice of members. Answers with tool calls or in a grammar
/// can't be compared.
[[nodiscard]] Wanted kind_of(const RunView& run);

/// Returns the members as this run has to see them: without those that would answer too late, or
/// whose context has no room for the conversation and an answer. If that leaves none, it keeps the
/// best that there are.
[[nodiscard]] std::vector<Member> candidates_among(std::vector<Member> members, const RunView& run);

/// Returns the members as a choice among them has to see them: with `wait_for_all`, none is busy.
/// A task gets the member as it is, so that its client hears why it waits.
[[nodiscard]] std::vector<Member> for_choice(std::vector<Member> members, const RunView& run);

/// Returns the member with the model of `lead` or of `best` that would answer soonest, counting its
/// queue and what it would have to read. That is `lead` if none has read a part of the chat.
[[nodiscard]] std::size_t soonest_copy(const std::vector<Member>& members, std::size_t lead,
                                       std::size_t best, const RunView& run);

/// Returns up to `count` members in the order in which they should write an answer alone.
[[nodiscard]] std::vector<Member> best_of(std::vector<Member> members, const RunView& run,
                                          Effort effort, std::size_t count);

}  // namespace murmur::moa
