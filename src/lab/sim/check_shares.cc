#include "lab/sim/check_shares.h"

#include <set>
#include <variant>

#include "base/client_id.h"
#include "base/overloaded.h"

namespace murmur::sim {

void CheckShares::on_step(const Step& step) {
  check_admission(step);
  Host& here = hosts_.at(step.host);
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::JobQueued& queued) {
                     here.jobs.emplace(queued.job, queued);
                     ++here.waiters[{queued.line, true, party_of(queued.client)}].jobs;
                     ++here.waiters[{queued.line, false, queued.client}].jobs;
                   },
                   [&](const node::JobStarted& started) { leave(step, started.job, true); },
                   [&](const node::JobFinished& finished) { leave(step, finished.job, false); },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckShares::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

bool CheckShares::must_admit(const Host& host, ClientId party) const {
  if (party == ClientId{}) { return false; }
  if (host.runs.empty() && slots_ == 1 && limits_.jobs > 1) { return true; }
  std::set<ClientId> parties;
  for (const auto& [request, holder] : host.runs) { parties.insert(holder); }
  // A run takes at most a place for each slot. This is half of the room for newcomers.
  const std::size_t kept = limits_.more_jobs == 0 ? 0 : (limits_.jobs + limits_.more_jobs) / 18;
  return !parties.contains(party) && (parties.size() + 1) * slots_ <= kept;
}

void CheckShares::check_admission(const Step& step) {
  Host& here = hosts_.at(step.host);
  const auto* const submitted = std::get_if<node::PromptSubmitted>(&step.input);
  bool may_be_refused = false;
  if (submitted != nullptr && !submitted->plan.background) {
    const ClientId party = party_of(submitted->plan.client);
    may_be_refused = !must_admit(here, party);
    here.runs.emplace(submitted->request, party);
  }
  if (const auto* const gone = std::get_if<node::RequestAbandoned>(&step.input)) {
    here.runs.erase(gone->request);
  }
  for (const node::Action& action : step.effects.actions) {
    const auto* const end = std::get_if<node::ReplyEnd>(&action);
    if (end == nullptr || here.runs.erase(end->request) == 0) { continue; }
    const auto* const failure = std::get_if<Failure>(&end->end);
    if (failure == nullptr || failure->kind != FailureKind::QueueFull) { continue; }
    if (submitted == nullptr || submitted->request != end->request) {
      object(step.at, step.host, numbered("accepted, and then refused request", end->request));
    } else if (!may_be_refused) {
      object(step.at, step.host, numbered("a flood shut out request", end->request));
    }
  }
}

void CheckShares::leave(const Step& step, JobId job, bool has_started) {
  constexpr std::size_t kPassesMax = 2;
  Host& here = hosts_[step.host];
  const auto entry = here.jobs.extract(job);
  if (!entry) { return; }  // it had started
  const node::JobQueued& left = entry.mapped();
  const ClientId party = party_of(left.client);
  for (auto next = here.waiters.begin(); next != here.waiters.end();) {
    const auto at = next++;
    const auto [line, is_party, id] = at->first;
    if (line != left.line || (!is_party && party_of(id) != party)) { continue; }
    const ClientId leaver = is_party ? party : left.client;
    Waiter& waiter = at->second;
    if (id == leaver) {
      if (has_started) { waiter.passed_by.clear(); }
      if (--waiter.jobs == 0) { here.waiters.erase(at); }
    } else if (has_started && ++waiter.passed_by[leaver] > kPassesMax) {
      object(step.at, step.host, numbered("another client's turn was taken by job", job));
    }
  }
}

}  // namespace murmur::sim
