#include "lab/sim/check_calls.h"

#include <algorithm>
#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {

void CheckCalls::on_called(std::size_t host, CallId call, std::size_t peer, RequestId request) {
  calls_.at(host).emplace(call, Key{peer, request});
}

void CheckCalls::on_step(const Step& step) {
  hear(step);
  for (const node::Action& action : step.effects.actions) {
    std::visit(Overloaded{
                   [&](const node::CancelCall& order) { cancel(step.host, order.call); },
                   // The peer may still have to learn that its asker hung up.
                   [&](const node::ReplyEnd& end) {
                     const auto asked = asked_.find({step.host, end.request});
                     if (asked != asked_.end()) { asked->second = true; }
                   },
                   [](const auto&) {},
               },
               action);
  }
}

void CheckCalls::hear(const Step& step) {
  std::visit(Overloaded{
                 [&](const node::ProposalAsked& asked) {
                   const Key key{step.host, asked.request};
                   if (early_.erase(key) > 0) {
                     unheard_.insert(key);
                   } else {
                     asked_.emplace(key, false);
                   }
                 },
                 [&](const node::RequestAbandoned& gone) {
                   unheard_.erase({step.host, gone.request});
                 },
                 [&](const node::ProposalEnded& ended) { end_call(step.host, ended.call); },
                 [&](const node::ProposalRefused& refused) { end_call(step.host, refused.call); },
                 [&](const node::PeerFailed& failed) { end_call(step.host, failed.call); },
                 [](const auto&) {},
             },
             step.input);
}

void CheckCalls::end_call(std::size_t host, CallId call) {
  const auto ended = calls_.at(host).extract(call);
  if (!ended.empty()) { asked_.erase(ended.mapped()); }
}

void CheckCalls::cancel(std::size_t host, CallId call) {
  const auto cancelled = calls_.at(host).extract(call);
  if (!cancelled.empty()) { cancel(cancelled.mapped()); }
}

void CheckCalls::cancel(const Key& key) {
  const auto asked = asked_.extract(key);
  if (asked.empty()) {
    early_.insert(key);
  } else if (!asked.mapped()) {
    unheard_.insert(key);
  }
}

void CheckCalls::on_crash(Instant /*at*/, std::size_t host) {
  for (const auto& [call, key] : calls_.at(host)) { cancel(key); }
  calls_[host].clear();
  const auto is_here = [host](const Key& key) { return key.peer == host; };
  std::erase_if(early_, is_here);
  std::erase_if(asked_, [&](const auto& each) { return is_here(each.first); });
  std::erase_if(unheard_, is_here);
}

void CheckCalls::judge_end(Instant at) {
  if (settled()) { return; }
  const auto& [host, request] = *unheard_.begin();
  object(at, host, numbered("its asker hung up, and it was never told so: request", request));
}

namespace {

/// Modelled engines end a cancelled job at once.
constexpr Duration kEndsWithin = std::chrono::seconds(1);

/// The end of a cancelled job frees its slot, so the next job may say that it starts.
bool is_start(const std::optional<prompt::Prefill>& prefill) {
  return prefill && prefill->total == 0;
}

bool reaches_somebody(const node::Action& action) {
  if (const auto* piece = std::get_if<node::ReplyPiece>(&action)) {
    return !is_start(piece->delta.prefill);
  }
  if (const auto* news = std::get_if<node::ReplyProgress>(&action)) {
    return !is_start(news->progress.prefill);
  }
  return std::holds_alternative<node::ReplyProposalPiece>(action) ||
         std::holds_alternative<node::ReplyEnd>(action) ||
         std::holds_alternative<node::AskPeer>(action);
}

}  // namespace

void CheckCancelled::on_step(const Step& step) {
  Host& here = hosts_.at(step.host);
  here.background.on_step(step);
  if (!here.cancelled.empty()) { judge_ends(step); }
  for (const node::Notice& notice : step.effects.notices) { note(step, notice); }
  for (const node::Action& action : step.effects.actions) {
    if (const auto* order = std::get_if<node::CancelJob>(&action)) { cancel(step, order->job); }
    if (const auto* end = std::get_if<node::ReplyEnd>(&action)) {
      here.asked_by.erase(end->request);
    }
  }
  judge_requests(step);
  here.due = step.core.next_deadline().at;
}

void CheckCancelled::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

void CheckCancelled::judge_ends(const Step& step) {
  Host& here = hosts_[step.host];
  if (const auto* piece = std::get_if<node::Generated>(&step.input)) {
    if (here.cancelled.contains(piece->job)) { expect_silence(step, piece->job); }
  }
  if (const auto* end = std::get_if<node::JobEnded>(&step.input)) {
    if (here.cancelled.erase(end->job) > 0) { expect_silence(step, end->job); }
  }
  for (const auto& [job, since] : here.cancelled) {
    if (step.at - since > kEndsWithin) {
      return object(step.at, step.host, numbered("cancelled, and has not ended: job", job));
    }
  }
}

/// Checks that a cancelled job has no effect. If a deadline was due, the output may be an effect of
/// that.
void CheckCancelled::expect_silence(const Step& step, JobId job) {
  if (hosts_[step.host].due <= step.local) { return; }
  if (std::ranges::any_of(step.effects.actions, reaches_somebody)) {
    object(step.at, step.host, numbered("somebody hears of cancelled job", job));
  }
}

void CheckCancelled::note(const Step& step, const node::Notice& notice) {
  Host& here = hosts_[step.host];
  std::visit(
      Overloaded{
          [&](const node::JobQueued& queued) { here.jobs.emplace(queued.job, State::Waiting); },
          [&](const node::JobStarted& started) {
            const auto found = here.jobs.find(started.job);
            if (found == here.jobs.end()) {
              return object(step.at, step.host,
                            numbered("withdrawn, and yet started: job", started.job));
            }
            found->second = State::Running;
          },
          [&](const node::JobFinished& finished) { here.jobs.erase(finished.job); },
          [](const auto&) {},
      },
      notice);
}

void CheckCancelled::cancel(const Step& step, JobId job) {
  Host& here = hosts_[step.host];
  if (here.background.jobs().contains(job) && here.cancelled.emplace(job, step.at).second) {
    return;
  }
  const auto found = here.jobs.find(job);
  if (found == here.jobs.end() || found->second != State::Running) {
    return object(step.at, step.host, numbered("cancelled, but does not run: job", job));
  }
  here.jobs.erase(found);
  here.cancelled.emplace(job, step.at);
}

void CheckCancelled::judge_requests(const Step& step) {
  Host& here = hosts_[step.host];
  if (const auto* asked = std::get_if<node::ProposalAsked>(&step.input)) {
    // The first job that this step queues, unless the request was refused.
    for (const node::Notice& notice : step.effects.notices) {
      const auto* queued = std::get_if<node::JobQueued>(&notice);
      const bool refused = std::ranges::any_of(step.effects.actions, [&](const auto& action) {
        const auto* end = std::get_if<node::ReplyEnd>(&action);
        return end != nullptr && end->request == asked->request;
      });
      if (queued == nullptr || refused) { continue; }
      here.asked_by.emplace(asked->request, queued->job);
      break;
    }
  }
  const auto* abandoned = std::get_if<node::RequestAbandoned>(&step.input);
  if (abandoned == nullptr) { return; }
  const auto found = here.asked_by.find(abandoned->request);
  if (found == here.asked_by.end()) { return; }
  if (here.jobs.contains(found->second)) {
    object(step.at, step.host, numbered("its asker hung up, and it goes on: job", found->second));
  }
  here.asked_by.erase(found);
}

}  // namespace murmur::sim
