#include "lab/sim/check_requests.h"

#include <algorithm>
#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {

void CheckRequests::on_submitted(std::size_t host, RequestId request) {
  hosts_.at(host).prompts.insert(request);
}

void CheckRequests::on_completed(const Completion& completion) {
  if (hosts_.at(completion.host).prompts.erase(completion.request) == 0) {
    object(completion.ended_at, completion.host,
           numbered("the user was told twice of request", completion.request));
  }
}

void CheckRequests::on_crash(Instant at, std::size_t host) {
  if (!hosts_.at(host).prompts.empty()) {
    object(at, host, "it crashed and its users still wait for it");
  }
  hosts_[host] = {};
}

void CheckRequests::begin(const Step& step, RequestId request) {
  if (!hosts_[step.host].open.insert(request).second) {
    object(step.at, step.host, numbered("the node was told twice of request", request));
  }
}

void CheckRequests::judge(const Step& step, const node::Action& action) {
  Host& here = hosts_[step.host];
  const auto piece = [&](RequestId request) {
    if (!here.open.contains(request)) {
      object(step.at, step.host,
             numbered("a piece of an answer follows the end of request", request));
    }
  };
  if (const auto* text = std::get_if<node::ReplyPiece>(&action)) { return piece(text->request); }
  if (const auto* text = std::get_if<node::ReplyProposalPiece>(&action)) {
    return piece(text->request);
  }
  if (const auto* news = std::get_if<node::ReplyProgress>(&action)) { return piece(news->request); }
  const auto* end = std::get_if<node::ReplyEnd>(&action);
  if (end == nullptr) { return; }
  if (here.open.erase(end->request) == 0) {
    object(step.at, step.host, numbered("an end follows the end of request", end->request));
  } else if (here.prompts.contains(end->request)) {
    object(step.at, step.host, numbered("the user was not told the end of request", end->request));
  }
}

void CheckRequests::on_step(const Step& step) {
  std::visit(
      Overloaded{
          [&](const node::PromptSubmitted& prompt) { begin(step, prompt.request); },
          [&](const node::PlainSubmitted& plain) { begin(step, plain.request); },
          [&](const node::ProposalAsked& asked) { begin(step, asked.request); },
          [&](const node::RequestAbandoned& gone) { hosts_[step.host].open.erase(gone.request); },
          [](const auto&) {},
      },
      step.input);
  for (const node::Action& action : step.effects.actions) { judge(step, action); }
}

void CheckOrder::start(const Step& step, JobId job) {
  auto& waiting = waiting_[step.host];
  const auto started = std::ranges::find(waiting, job, &node::JobQueued::job);
  if (started == waiting.end()) {
    return object(step.at, step.host, numbered("never waited, and yet started job", job));
  }
  const auto first = std::ranges::find_if(waiting, [&](const node::JobQueued& other) {
    return other.line == started->line && other.client == started->client;
  });
  if (first != started) {
    object(step.at, step.host, numbered("before job", first->job) + numbered(" started job", job));
  }
  waiting.erase(started);
}

void CheckOrder::on_step(const Step& step) {
  auto& waiting = waiting_[step.host];
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::JobQueued& queued) { waiting.push_back(queued); },
                   [&](const node::JobStarted& started) { start(step, started.job); },
                   [&](const node::JobFinished& finished) {
                     // Most have started; one that has not was withdrawn.
                     std::erase_if(waiting, [&](const auto& it) { return it.job == finished.job; });
                   },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckOrder::on_crash(Instant /*at*/, std::size_t host) { waiting_.at(host) = {}; }

namespace {

/// The core's own check takes time in proportion to its state, and stops the process if it fails.
constexpr std::uint64_t kStepsBetweenInvariants = 64;

}  // namespace

void CheckBounds::on_step(const Step& step) {
  Host& here = hosts_.at(step.host);
  if (std::holds_alternative<node::EngineReady>(step.input)) { here.engine_ready = true; }
  if (std::holds_alternative<node::EngineLost>(step.input)) { here.engine_ready = false; }
  here.background.on_step(step);
  count(step);
  judge_orders(step);
  judge(step);
  if (++here.steps % kStepsBetweenInvariants == 0 && !violation()) { step.core.check_invariants(); }
}

void CheckBounds::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

void CheckBounds::count(const Step& step) {
  Host& here = hosts_[step.host];
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::JobQueued&) { ++here.waiting; },
                   [&](const node::JobStarted& started) {
                     if (here.waiting == 0) {
                       return object(step.at, step.host,
                                     numbered("never queued, and yet started job", started.job));
                     }
                     --here.waiting;
                     here.running.push_back(started.job);
                   },
                   [&](const node::JobFinished& finished) { finish(step, finished.job); },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckBounds::finish(const Step& step, JobId job) {
  Host& here = hosts_[step.host];
  const auto found = std::ranges::find(here.running, job);
  if (found != here.running.end()) {
    here.running.erase(found);
  } else if (here.waiting > 0) {
    --here.waiting;  // it was withdrawn
  } else {
    object(step.at, step.host, numbered("neither waited nor ran, and yet finished job", job));
  }
}

/// Checks that the jobs that are reported as started are those that the engine got.
void CheckBounds::judge_orders(const Step& step) {
  std::size_t given = 0;
  std::size_t said = hosts_[step.host].background.started();
  for (const node::Action& action : step.effects.actions) {
    given += std::holds_alternative<node::StartJob>(action) ? 1U : 0U;
  }
  for (const node::Notice& notice : step.effects.notices) {
    said += std::holds_alternative<node::JobStarted>(notice) ? 1U : 0U;
  }
  if (given != said) {
    object(step.at, step.host,
           "the engine was given " + std::to_string(given) + " jobs where " + std::to_string(said) +
               " are said to have started");
  }
}

void CheckBounds::judge(const Step& step) {
  const Host& here = hosts_[step.host];
  const queueing::JobQueue& queue = step.core.queue();
  const auto wrong = [&](const std::string& what) { object(step.at, step.host, what); };
  if (queue.running() != here.running.size() || queue.waiting() != here.waiting) {
    wrong(std::to_string(queue.waiting()) + " jobs wait and " + std::to_string(queue.running()) +
          " run, where " + std::to_string(here.waiting) + " and " +
          std::to_string(here.running.size()) + " should");
  }
  const std::size_t in_slots = here.running.size() + here.background.jobs().size();
  const std::size_t runs = step.core.runs_active() - here.background.runs();
  if (in_slots > slots_) {
    wrong(std::to_string(in_slots) + " jobs run in " + std::to_string(slots_) +
          " slots");
  }
  const std::size_t places = limits_.jobs + limits_.more_jobs;
  if (std::max(here.waiting, runs) > places) {
    wrong(std::to_string(here.waiting) + " jobs wait and " +
          std::to_string(runs) + " runs are active in " +
          std::to_string(places) + " places");
  }
  if (here.engine_ready && in_slots < slots_ && here.waiting > 0) {
    wrong("a slot is free while " + std::to_string(here.waiting) + " jobs wait");
  }
}

}  // namespace murmur::sim
