// Batch: what its user sees.
#include <algorithm>

#include "base/say.h"
#include "node/batch/batch.h"

namespace murmur::batch {
namespace {

/// Fewer lines say too little about the speed.
constexpr std::uint32_t kLinesToEstimate = 3;

/// Sets the state of a member whose model is compared with the `best` one.
void describe_agreement(const Agreement& agreement, const std::string& best, Share& share) {
  share.compared = agreement.compared();
  share.agreed = agreement.agreed();
  share.state = MemberState::LeftOut;
  switch (agreement.verdict()) {
    case Agreement::Verdict::Open:
      share.state = MemberState::Sampling;
      share.reason =
          agreement.needs_rare() ? say("batch_needs_rare", best) : say("batch_compares", best);
      break;
    case Agreement::Verdict::Agrees: share.state = MemberState::Working; break;
    case Agreement::Verdict::Differs:
      share.reason = say("batch_differs", best, share.agreed, share.compared);
      break;
    case Agreement::Verdict::DiffersOnRare:
      share.reason = say("batch_differs_on_rare", best);
      break;
    case Agreement::Verdict::FreeText: share.reason = say("batch_free_text", best); break;
  }
}

}  // namespace

Share Batch::share_of(Instant now, const Seat& seat) const {
  Share share{seat.name, seat.model_name, seat.lines, MemberState::Working};
  const bool has_own_lines = window_.has_seen(Reach::OwnModel);
  const bool has_single_lines = window_.has_seen(Reach::OneMember);
  const bool has_common_lines = window_.has_seen(Reach::AllMembers);
  const Agreement* const agreement = roster_.samples().agreement(seat.model);
  if (has_own_lines && !has_single_lines && !has_common_lines) {
    if (!seat.is_own) {
      share.state = MemberState::LeftOut;
      share.reason = say("batch_own_model");
    }
  } else if (agreement != nullptr && (has_single_lines || !has_common_lines)) {
    describe_agreement(*agreement, roster_.best_name(), share);
  } else if (!roster_.permits(seat) && (seat.model.empty() || roster_.best().empty())) {
    share.state = MemberState::Sampling;
  } else if (!roster_.permits(seat)) {
    share.state = MemberState::LeftOut;
    share.reason = say("batch_only_best", roster_.best_name());
  }
  if (share.state == MemberState::LeftOut) { return share; }
  if (seat.is_failing()) {
    share.state = MemberState::LeftOut;
    share.reason = say("batch_member_fails", seat.last_failure);
  } else if (!seat.is_present) {
    share.state = MemberState::Away;
    share.reason = {};
  } else if (!ending_ && workers_.is_busy(now, seat.name)) {
    share.state = MemberState::Busy;
    share.reason = {};
  }
  return share;
}

Sentence Batch::trouble(Instant now) const {
  if (!writes_.failure().empty()) { return say("batch_cannot_store", writes_.failure()); }
  if (ending_ || !roster_.is_listed()) { return {}; }
  if (!window_.failure().empty()) { return say("batch_cannot_read", window_.failure()); }
  const auto has_open = [&](bool for_own_model) {
    return std::ranges::any_of(window_.entries(), [&](const auto& it) {
      return it.second.state == Entry::State::Open &&
             (it.second.line.reach == Reach::OwnModel) == for_own_model;
    });
  };
  const bool needs_own = has_open(true);
  const bool needs_permitted = has_open(false);
  if (!needs_own && !needs_permitted) { return {}; }
  const Seat* failing = nullptr;
  bool is_any_busy = false;
  for (const Seat& seat : roster_.seats()) {
    const bool is_needed = (needs_own && seat.is_own) || (needs_permitted && roster_.permits(seat));
    if (!is_needed) { continue; }
    if (seat.is_failing()) {
      failing = &seat;
    } else if (seat.is_present) {
      if (!workers_.is_busy(now, seat.name) && !rest_of_all_.held_within(now, 1s)) { return {}; }
      is_any_busy = true;
    }
  }
  if (is_any_busy) { return say("batch_gives_way"); }
  if (failing != nullptr) { return say("batch_all_fail", failing->name, failing->last_failure); }
  if (!needs_permitted) { return say("batch_own_away"); }
  const Seat* const holder = roster_.find(roster_.best_member());
  if (holder != nullptr && holder->is_present && !holder->model.empty()) {
    return say("batch_best_replaced", roster_.best_name(), holder->name, holder->model_name);
  }
  if (!roster_.best().empty()) {
    return say("batch_best_away", roster_.best_name(), roster_.best_member());
  }
  return std::ranges::any_of(roster_.seats(), &Seat::is_present) ? Sentence()
                                                                 : say("batch_no_member");
}

Progress Batch::progress(Instant now) const {
  Progress progress{.lines_left = lines_left_,
                    .lines_per_second = ending_ ? pace_.overall(now) : pace_.lately(now),
                    .trouble = trouble(now)};
  if (lines_left_ == 0) {
    progress.seconds_left = 0;
  } else if (!ending_ && progress.trouble.empty() && pace_.lines() >= kLinesToEstimate &&
             progress.lines_per_second > 0) {
    progress.seconds_left = lines_left_ / progress.lines_per_second;
  }
  for (const Seat& seat : roster_.seats()) { progress.members.push_back(share_of(now, seat)); }
  return progress;
}

}  // namespace murmur::batch
