#include "answers/run/pace.h"

#include <algorithm>
#include <string_view>

#include "answers/prompt/token_estimate.h"
#include "answers/tuning.h"
#include "base/hash.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kMarkedBytes = 256;
/// No task takes less, whatever speed a member claims.
constexpr double kTaskSecondsMin = 1e-3;

void add_marks(std::string_view text, TraceHash& hash, std::vector<std::uint64_t>& marks) {
  for (std::size_t at = 0; at < text.size(); at += kMarkedBytes) {
    hash.add(text.substr(at, kMarkedBytes));
    marks.push_back(hash.value());
  }
}

}  // namespace

Workload::Workload(const Task& task)
    : prompt_tokens(prompt::estimated_tokens(*task.prompt.conversation)),
      tokens_max(task.sampling.max_tokens.value_or(kTuning.texts.proposal_tokens)),
      cached_on(task.cached_on),
      mostly_reads(!task.reads.empty()) {
  TraceHash hash;
  for (const prompt::Message& message : *task.prompt.conversation) {
    add_marks(message.content, hash, marks);
  }
  if (!task.prompt.proposals) { return; }
  for (const std::string& proposal : *task.prompt.proposals) {
    prompt_tokens += prompt::estimated_tokens(proposal);
    add_marks(proposal, hash, marks);
  }
}

Pace::Estimate Pace::estimate(const Workload& work, const Member& member, std::size_t batch) const {
  const Tuning::Scheduling& tuning = kTuning.scheduling;
  const double writes = member.write_per_s > 0 ? member.write_per_s : tuning.unknown_write_per_s;
  const double reads = member.read_per_s > 0 ? member.read_per_s : writes * tuning.read_over_write;
  std::ptrdiff_t cached = 0;
  if (const auto known = members_.find(member.node); known != members_.end()) {
    for (const std::vector<std::uint64_t>& marks : known->second.cached) {
      cached = std::max(cached, std::ranges::mismatch(marks, work.marks).in1 - marks.begin());
    }
  }
  double cached_share =
      work.marks.empty() ? 0 : static_cast<double>(cached) / static_cast<double>(work.marks.size());
  if (work.cached_on == member.node) { cached_share = std::max(cached_share, tuning.cached_share); }
  const double turns = work.mostly_reads ? static_cast<double>(batch + 1) : 1;
  return {member.node, turns * static_cast<double>(work.prompt_tokens) * (1 - cached_share) / reads,
          (1 + tuning.batch_cost * static_cast<double>(batch)) / writes, work.tokens_max};
}

double Pace::seconds(const Estimate& estimate) const {
  const double usual =
      texts_ > 0 ? tokens_ / texts_ : static_cast<double>(kTuning.texts.usual_tokens);
  const double tokens = std::min(usual, static_cast<double>(estimate.tokens_max));
  const auto known = members_.find(estimate.node);
  const double factor =
      known == members_.end() ? usual_factor_ : known->second.factor.value_or(usual_factor_);
  return std::max(kTaskSecondsMin,
                  factor * (estimate.read_seconds + tokens * estimate.seconds_per_token));
}

void Pace::began(const Workload& work, const Member& member) {
  auto& cached = members_[member.node].cached;
  if (std::ranges::find(cached, work.marks) != cached.end()) { return; }
  cached.push_back(work.marks);
  if (cached.size() > member.slots) { cached.pop_front(); }
}

void Pace::completed(const Estimate& estimate, std::size_t tokens, Duration took) {
  const auto written = static_cast<double>(std::clamp<std::size_t>(tokens, 1, kProposalBytesMax));
  tokens_ += written;
  texts_ += 1;
  const double expected = estimate.read_seconds + written * estimate.seconds_per_token;
  const double seen = std::max(to_seconds(took), kTaskSecondsMin) / expected;
  std::optional<double>& factor = members_[estimate.node].factor;
  factor = factor ? *factor + kTuning.scheduling.pace_weight * (seen - *factor) : seen;
  // The factor may come from one member's false claim, which says little about the others.
  usual_factor_ = std::min(*factor, kTuning.scheduling.inherited_pace_max);
}

}  // namespace murmur::moa
