#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/trace/trace.h"
#include "answers/votes/final_answer.h"

namespace murmur::moa {

struct Plurality {
  std::size_t winner;  ///< index of the first of the answers that agree
  std::size_t votes;
};

/// Returns the answer that was given most often, if at least twice and more often than any other.
/// It needs no model and cannot garble the answer that it picks.
///
/// Two answers agree if their final_answers() are equal or, for open answers, if
/// their whole texts are equal except for white space. A final answer wins only if most answers
/// have one.
[[nodiscard]] std::optional<Plurality> plurality(std::span<const std::string_view> answers,
                                                 const Asked& asked);

/// Returns the final answer of each text, so that texts that agree have equal answers; empty: the
/// text has none. Spellings of a fact are joined (fact_form.h), and a numeral such as "1.250" is
/// read as the other texts read it.
[[nodiscard]] std::vector<std::string> final_answers(std::span<const std::string_view> texts,
                                                     const Asked& asked);

/// A member's answer in a weighted vote.
struct Ballot {
  std::string_view text;
  std::string_view model;  ///< its key
  double accuracy = 0.5;   ///< of this model for such questions
};

struct Verdict {
  std::size_t winner;  ///< index of the most reliable member that gave the winning answer
  std::size_t votes;   ///< how many gave it
  double lead;         ///< how much more weight it has than any other answer
};

/// Returns the answer with the greatest weight behind it; in a tie, that of the most reliable
/// member. Each member counts by vote_weight(), further ones with the same model less. Answers
/// agree if their final_answers() do, or their whole texts; refusals never agree. Returns nothing
/// if all texts are blank.
[[nodiscard]] std::optional<Verdict> weighted_vote(std::span<const Ballot> ballots,
                                                   const Asked& asked);

/// Sets ProposalTrace::agrees in all proposals that come to the same answer as `answer`, which is
/// one of them. Does nothing if it is null.
void mark_agreement(RunTrace& trace, const Asked& asked, const ProposalTrace* answer);

/// Returns the proposal that a model's reply names, as an index into `offered`, or nothing if it
/// names none.
///
/// By number, it is the first number in the reply, counted from 1. By text, it is the first
/// proposal with the same text or, if there is none, with the same final answer (final_answer.h).
[[nodiscard]] std::optional<std::size_t> selected_index(std::string_view reply,
                                                        const prompt::Proposals& offered,
                                                        prompt::SelectionMode selection_mode);

}  // namespace murmur::moa
