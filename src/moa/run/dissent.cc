#include "moa/run/dissent.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/say.h"
#include "base/utf8.h"
#include "moa/answers/vote.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kDissentersNamedMax = 8;
constexpr std::size_t kDissentBytesMax = 80;

/// The final answer of one member.
struct Stance {
  const TaskState* proposal;
  std::string_view answer;
};

Sentence member_said(const Stance& stance, const Asked& asked) {
  std::string shown(utf8_prefix(stance.answer, kDissentBytesMax));
  if (shown.size() < stance.answer.size()) { shown += "…"; }
  const bool is_letter = shown.size() == 1 && shown[0] >= 'a' && shown[0] <= 'z';
  if (asked.wanted == Wanted::Option && is_letter) {
    shown[0] = static_cast<char>(shown[0] - 'a' + 'A');
  }
  return say("member_said", stance.proposal->node, shown);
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
    if (finals[i].empty()) { continue; }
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
