#include "answers/helpers/candidates.h"

#include <algorithm>
#include <cstdint>
#include <map>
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

std::size_t soonest_copy(const std::vector<Member>& members, std::size_t lead, std::size_t best,
                         const RunView& run) {
  const Member& usual = members[lead];
  if (run.plan.wait_for_all || run.plan.fan_out == 0) { return lead; }
  std::map<std::size_t, double> done;     // the work of reading that each member is spared
  std::map<std::string, double> fetched;  // the same for each model
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Member& it = members[i];
    const bool is_copy = it.model == usual.model || it.model == members[best].model;
    if (i != lead && (!is_copy || it.claim == Claim::Refuted)) { continue; }
    const Cluster::Cached cached = run.cluster.cached_on(it);
    done[i] = prompt::reading_work(static_cast<double>(cached.tokens));
    if (cached.may_be_fetched) { fetched[it.model] = std::max(fetched[it.model], done[i]); }
  }
  if (std::ranges::all_of(done, [](const auto& it) { return it.second == 0; })) { return lead; }
  const double all =
      prompt::reading_work(static_cast<double>(prompt::estimated_tokens(*run.conversation)));
  const auto seconds = [&](std::size_t i) {
    const Member& it = members[i];
    // A member that was not measured counts as equally fast.
    const Member& writer = it.write_per_s > 0 && usual.write_per_s > 0 ? it : usual;
    const double per_s = it.read_per_s > 0 ? it.read_per_s : usual.read_per_s;
    const double spared = std::max(done[i], fetched[it.model] * kTuning.choice.spared_by_fetching);
    return it.wait_seconds + writer.seconds - writer.wait_seconds +
           ((all - spared) / (per_s > 0 ? per_s : kTuning.choice.unknown_read_per_s));
  };
  for (const auto& [i, work] : done) { lead = seconds(i) < seconds(lead) ? i : lead; }
  return lead;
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
