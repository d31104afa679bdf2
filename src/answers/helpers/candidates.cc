#include "answers/helpers/candidates.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "answers/tuning.h"

namespace murmur::moa {

Wanted kind_of(const RunView& run) { return run.plan.formed ? Wanted::Anything : run.asked.wanted; }

std::size_t context_needed(const prompt::Conversation& conversation,
                           const prompt::Sampling& sampling) {
  return prompt::estimated_tokens(conversation) +
         std::min<std::size_t>(sampling.max_tokens.value_or(kTuning.texts.usual_tokens),
                               kTuning.texts.room_tokens_max);
}

std::vector<Member> candidates_among(std::vector<Member> members, const RunView& run) {
  const std::size_t tokens = context_needed(*run.conversation, run.sampling);
  const auto is_too_small = [&](const Member& member) {
    return member.context_tokens != 0 && member.context_tokens < tokens;
  };
  if (!std::ranges::all_of(members, is_too_small)) { std::erase_if(members, is_too_small); }
  if (run.plan.deadline && !members.empty()) {
    // Member::seconds is for an answer of usual length, but the client may allow only a short one.
    const auto usual = static_cast<double>(kTuning.texts.usual_tokens);
    const double share = std::min(1.0, run.sampling.max_tokens.value_or(UINT32_MAX) / usual);
    const auto seconds = [&](const Member& member) {
      return member.wait_seconds + (member.seconds - member.wait_seconds) * share;
    };
    const double fastest = seconds(*std::ranges::min_element(members, {}, seconds));
    const double most = std::max(to_seconds(*run.plan.deadline), fastest);
    std::erase_if(members, [&](const Member& member) { return seconds(member) > most; });
  }
  if (run.plan.wait_for_all) {
    for (Member& member : members) {
      member.seconds = 1;
      member.jobs = 0;
    }
  }
  return members;
}

std::vector<Member> for_choice(std::vector<Member> members, const RunView& run) {
  for (Member& member : members) { member.busy = member.busy && !run.plan.wait_for_all; }
  return members;
}

std::vector<Member> best_of(std::vector<Member> members, const RunView& run, Effort effort,
                            std::size_t count) {
  std::vector<Member> best;
  while (best.size() < count && !members.empty()) {
    const std::size_t first =
        choose_panel(for_choice(members, run), kind_of(run), 1, effort, false).front();
    best.push_back(std::move(members[first]));
    members.erase(members.begin() + static_cast<std::ptrdiff_t>(first));
  }
  return best;
}

}  // namespace murmur::moa
