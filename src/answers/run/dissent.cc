#include "answers/run/dissent.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "answers/trust/opinions.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/vote.h"
#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kDissentersNamedMax = 8;
constexpr std::size_t kDissentBytesMax = 80;

/// The final answer of one member.
struct Stance {
  const TaskState* proposal;
  std::string_view answer;
};

/// Returns a final answer as its member wrote it. The normal form has no capitals, and its yes and
/// no are English. A number stays in that form.
std::string in_own_words(const Stance& stance, const Asked& asked) {
  const std::string_view form = stance.answer;
  if (form.find_first_not_of("0123456789.-/") == form.npos) { return std::string(form); }
  if (asked.wanted == Wanted::Option && form.size() == 1 && form[0] >= 'a' && form[0] <= 'z') {
    return {static_cast<char>(form[0] - 'a' + 'A')};
  }
  const std::string written = plain_with_case(stance.proposal->text);
  const std::string lower = without_case(written);
  const std::size_t at = lower.size() == written.size() ? lower.rfind(form) : lower.npos;
  if (at != lower.npos) { return written.substr(at, form.size()); }
  const std::string_view text = trimmed(stance.proposal->text);
  return std::string(text.substr(0, text.find('\n')));
}

Sentence member_said(const Stance& stance, const Asked& asked) {
  const std::string words = in_own_words(stance, asked);
  const std::string shown(utf8_prefix(words, kDissentBytesMax));
  return say("member_said", stance.proposal->node,
             shown.size() < words.size() ? shown + "…" : shown);
}

}  // namespace

std::optional<Sentence> dissent_from(const TaskState& answer, std::span<const TaskPtr> generations,
                                     const Asked& asked) {
  if (asked.wanted == Wanted::Anything || answer.outcome != ProposalOutcome::Done) {
    return std::nullopt;
  }
  std::vector<const TaskState*> others;
  std::vector<std::string_view> texts;
  for (const TaskPtr& other : generations) {
    const bool is_proposal = other->task.purpose == Purpose::Propose;
    if (is_proposal && other->outcome == ProposalOutcome::Done && other->node != answer.node) {
      others.push_back(other.get());
      texts.push_back(other->text);
    }
  }
  // The gate also has the beginning, if another member wrote that.
  texts.emplace_back(answer.is_shown() ? answer.task.gate->text() : answer.text);
  const std::vector<std::string> finals = final_answers(texts, asked);
  const std::string& given = finals.back();
  if (given.empty()) { return std::nullopt; }

  std::vector<Stance> stances;
  for (std::size_t i = 0; i < others.size(); ++i) {
    // A fact is easily misread: a text that has the given answer anywhere may mean it.
    const bool may_be_misread = asked.wanted == Wanted::Fact && finals[i] != given &&
                                mentions_answer(others[i]->text, given, asked);
    if (finals[i].empty() || may_be_misread) { continue; }
    const Stance stance{others[i], finals[i]};
    const auto known = std::ranges::find_if(
        stances, [&](const Stance& it) { return it.proposal->node == stance.proposal->node; });
    if (known == stances.end()) {
      stances.push_back(stance);
    } else if (known->answer != given || known->proposal->task.layer < others[i]->task.layer) {
      *known = stance;
    }
  }
  const std::size_t members = stances.size() + 1;
  std::erase_if(stances, [&](const Stance& it) { return it.answer == given; });
  if (stances.empty()) { return std::nullopt; }
  std::vector<Sentence> named;
  for (std::size_t i = 0; i < std::min(stances.size(), kDissentersNamedMax); ++i) {
    named.push_back(member_said(stances[i], asked));
  }
  return say("others_disagreed", stances.size(), members, named);
}

}  // namespace murmur::moa
