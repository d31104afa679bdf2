// NodeCore: inputs from clients and from peers that ask.
#include <utility>

#include "base/assert.h"
#include "base/say.h"
#include "node/demands.h"
#include "node/node_core.h"

namespace murmur::node {
namespace {

const Failure kDraining{FailureKind::Draining, say("node_stopping")};

}  // namespace

void NodeCore::fail(RequestId request, Failure failure, Effects& out) {
  requests_.erase(request);
  out.actions.push_back(ReplyEnd{request, std::move(failure)});
}

void NodeCore::on(Instant now, const PromptSubmitted& input, Effects& out) {
  const prompt::ConversationPtr& conversation = input.chat.prompt.conversation;
  MURMUR_ASSERT(conversation && !conversation->empty());
  if (draining_) { return fail(input.request, kDraining, out); }
  runs_.start(now, input, out);
}

void NodeCore::on(Instant now, const PlainSubmitted& input, Effects& out) {
  constexpr auto kClass = queueing::JobClass::Local;
  if (input.generation.is_background && !draining_) {
    const AnswerOfRequest answer{input.request};
    return await(input.request, dispatcher_.offer_background(now, answer, kClass, input.generation),
                 out);
  }
  answer_by_job(now, {input.request}, kClass, input.generation, demand_of(input), out);
}

void NodeCore::on(Instant now, const ProposalAsked& input, Effects& out) {
  if (own_work_only_) {
    return fail(input.request, {FailureKind::EngineUnavailable, say("own_work_only")}, out);
  }
  if (draining_) { return fail(input.request, kDraining, out); }
  const wire::Propose& propose = input.propose;
  if (propose.is_spare && !takes_exams_) {
    return fail(input.request, {FailureKind::EngineUnavailable, "it runs with --no-exam"}, out);
  }
  if (propose.is_spare) {
    auto started = runs_.size() > 0
                       ? no_spare_time()
                       : dispatcher_.start_spare(
                             now, AnswerOfRequest{input.request},
                             prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form},
                             out);
    return await(input.request, std::move(started), out);
  }
  const auto job_class = propose.is_answer   ? queueing::JobClass::Aggregate
                         : propose.layer > 1 ? queueing::JobClass::Refine
                                             : queueing::JobClass::Propose;
  if (propose.is_background) {
    auto taken = dispatcher_.offer_background(
        now, AnswerOfRequest{input.request, propose.is_answer || propose.live}, job_class,
        prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form});
    return await(input.request, std::move(taken), out);
  }
  const Duration wait = dispatcher_.queue().wait_estimate(propose.client);
  if (wait >= propose.time_left) {
    // Work that would end after its asker gave up would only delay others.
    return fail(input.request, {FailureKind::QueueFull, say("queue_too_long"), wait}, out);
  }
  answer_by_job(now, {input.request, propose.is_answer || propose.live}, job_class,
                prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form},
                demand_of(propose), out);
}

void NodeCore::answer_by_job(Instant now, AnswerOfRequest answer, queueing::JobClass job_class,
                             prompt::Generation&& generation, const queueing::Demand& demand,
                             Effects& out) {
  if (draining_) { return fail(answer.request, kDraining, out); }
  await(answer.request,
        dispatcher_.offer(now, answer, job_class, std::move(generation), demand, out), out);
}

void NodeCore::await(RequestId request, std::variant<JobId, Failure> job, Effects& out) {
  if (auto* failure = std::get_if<Failure>(&job)) {
    return fail(request, std::move(*failure), out);
  }
  requests_.emplace(request, std::get<JobId>(job));
}

void NodeCore::on(Instant /*now*/, const VerdictGiven& input, Effects& out) {
  if (!members_.learn_verdict(input.run, input.is_right)) {
    return fail(input.request, {FailureKind::BadRequest, "this node does not remember that answer"},
                out);
  }
  out.actions.emplace_back(ReplyEnd{input.request, prompt::GenerationEnd{}});
}

void NodeCore::on(Instant now, const RequestAbandoned& input, Effects& out) {
  if (runs_.abandon(now, input.request, out)) { return; }
  const auto found = requests_.find(input.request);
  if (found == requests_.end()) { return; }
  const JobId job = found->second;
  requests_.erase(found);
  dispatcher_.cancel(job, out);
}

}  // namespace murmur::node
