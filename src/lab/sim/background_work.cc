#include "lab/sim/background_work.h"

#include <algorithm>
#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {
namespace {

bool is_reported(JobId job, const node::Effects& effects) {
  return std::ranges::any_of(effects.notices, [&](const node::Notice& notice) {
    const auto* const started = std::get_if<node::JobStarted>(&notice);
    return started != nullptr && started->job == job;
  });
}

}  // namespace

void BackgroundWork::hear(const node::Input& input) {
  std::visit(Overloaded{
                 [&](const node::PromptSubmitted& prompt) {
                   if (!prompt.plan.background) { return; }
                   requests_.insert(prompt.request);
                   runs_.insert(prompt.request);
                 },
                 [&](const node::PlainSubmitted& plain) {
                   if (plain.generation.is_background) { requests_.insert(plain.request); }
                 },
                 [&](const node::ProposalAsked& asked) {
                   if (asked.propose.is_background) { requests_.insert(asked.request); }
                 },
                 [&](const node::RequestAbandoned& gone) {
                   requests_.erase(gone.request);
                   runs_.erase(gone.request);
                 },
                 [&](const node::JobEnded& ended) {
                   jobs_.erase(ended.job);
                   cancelled_.erase(ended.job);
                 },
                 [](const auto&) {},
             },
             input);
}

void BackgroundWork::on_step(const Step& step) {
  hear(step.input);
  started_ = 0;
  if (requests_.empty() && jobs_.empty()) { return; }
  for (const node::Action& action : step.effects.actions) {
    std::visit(Overloaded{
                   [&](const node::StartJob& start) {
                     if (requests_.empty() || is_reported(start.job, step.effects)) { return; }
                     jobs_.insert(start.job);
                     ++started_;
                   },
                   [&](const node::CancelJob& cancel) {
                     if (jobs_.contains(cancel.job)) { cancelled_.insert(cancel.job); }
                   },
                   [&](const node::ReplyEnd& end) {
                     requests_.erase(end.request);
                     runs_.erase(end.request);
                   },
                   [](const auto&) {},
               },
               action);
  }
}

}  // namespace murmur::sim
