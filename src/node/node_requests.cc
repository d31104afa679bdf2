// NodeCore: inputs from clients and from peers that ask.
#include <utility>

#include "base/assert.h"
#include "node/node_core.h"

namespace murmur::node {
namespace {

const Failure kDraining{FailureKind::Draining, "the node is stopping"};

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
  answer_by_job(now, {input.request}, queueing::JobClass::Local, input.generation, out);
}

void NodeCore::on(Instant now, const ProposalAsked& input, Effects& out) {
  if (draining_) { return fail(input.request, kDraining, out); }
  const wire::Propose& propose = input.propose;
  const Duration wait = dispatcher_.queue().wait_estimate();
  if (wait >= propose.time_left) {
    // Work that would end after its asker gave up would only delay others.
    return fail(input.request,
                {FailureKind::QueueFull, "the queue is longer than the time that is left", wait},
                out);
  }
  const auto job_class = propose.is_answer   ? queueing::JobClass::Aggregate
                         : propose.layer > 1 ? queueing::JobClass::Refine
                                             : queueing::JobClass::Propose;
  answer_by_job(now, {input.request, propose.is_answer || propose.live}, job_class,
                prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form}, out);
}

void NodeCore::answer_by_job(Instant now, AnswerOfRequest answer, queueing::JobClass job_class,
                             prompt::Generation&& generation, Effects& out) {
  if (draining_) { return fail(answer.request, kDraining, out); }
  auto offered = dispatcher_.offer(now, answer, job_class, std::move(generation), out);
  if (auto* failure = std::get_if<Failure>(&offered)) {
    return fail(answer.request, std::move(*failure), out);
  }
  requests_.emplace(answer.request, std::get<JobId>(offered));
}

void NodeCore::on(Instant /*now*/, const VerdictGiven& input, Effects& out) {
  fail(input.request, {FailureKind::BadRequest, "this node does not remember that answer"}, out);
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
