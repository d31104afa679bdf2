#include "lab/sim/check_calls.h"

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

}  // namespace murmur::sim
