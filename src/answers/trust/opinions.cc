#include "answers/trust/opinions.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "answers/trust/vote.h"
#include "answers/votes/notation.h"
#include "answers/votes/number_form.h"
#include "answers/votes/number_words.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/wording.h"

namespace murmur::moa {
namespace {

/// Returns whether a text contains an answer, anywhere and in any spelling.
bool mentions(const std::string& plain_text, const std::string& answer, Notation notation) {
  return has_phrase(word_keys(plain_text), word_keys(answer)) ||
         first_number(plain_text, notation.tongue) == answer ||
         spelled_number(plain_text, notation) == answer;
}

/// Returns what counts as a proposal's answer. `read` is its entry in `answers`.
std::string answer_of(const ProposalTrace& proposal, const std::string& read,
                      std::span<const std::string> answers, const Asked& asked, bool had_room) {
  if (!is_usable(proposal) || std::ranges::all_of(answers, &std::string::empty)) { return {}; }
  if (proposal.outcome != ProposalOutcome::Done) { return had_room ? proposal.text : ""; }
  const bool may_be_misread =
      read.empty() || (asked.wanted == Wanted::Fact && std::ranges::count(answers, read) == 1);
  if (!may_be_misread) { return read; }
  const Setting setting = setting_for(proposal.text, asked);
  const std::string text = without_case(as_read(proposal.text, setting));
  const bool may_agree = std::ranges::any_of(answers, [&](const std::string& other) {
    return !other.empty() && other != read && mentions(text, other, setting.notation);
  });
  if (may_agree) { return {}; }
  return declines(proposal.text) ? proposal.node + " declines" : proposal.text;
}

}  // namespace

bool mentions_answer(const std::string& text, const std::string& answer, const Asked& asked) {
  const Setting setting = setting_for(text, asked);
  return mentions(without_case(as_read(text, setting)), answer, setting.notation);
}

std::vector<Opinion> opinions_of(std::span<const ProposalTrace* const> proposals,
                                 const Asked& asked, bool had_room) {
  std::vector<std::string_view> texts;
  for (const ProposalTrace* proposal : proposals) { texts.push_back(complete_text(*proposal)); }
  const std::vector<std::string> answers = final_answers(texts, asked);
  std::vector<Opinion> opinions;
  for (std::size_t i = 0; i < proposals.size(); ++i) {
    const ProposalTrace& proposal = *proposals[i];
    opinions.push_back(
        {{proposal.own ? "" : proposal.node, proposal.model_key, proposal.parameters},
         answer_of(proposal, answers[i], answers, asked, had_room)});
  }
  return opinions;
}

}  // namespace murmur::moa
