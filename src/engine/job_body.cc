#include "engine/job_body.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>

#include "engine/turn_fitting.h"
#include "openai/chat_request.h"
#include "openai/truncation.h"
#include "prompt/token_estimate.h"

namespace murmur::engine {
namespace {

using BodyOrFailure = Result<std::string, Failure>;

/// Returns the room for a job's conversation. It shrinks by a third each time that the server has
/// found the prompt too long after all.
TurnBudget budget_of(const EngineJob& job, const FittingContext& context) {
  std::size_t tokens = context.context_tokens;
  for (std::uint32_t i = 0; i < job.misjudged; ++i) { tokens -= tokens / 3; }
  return {tokens, context.template_tokens, job.shape};
}

/// Returns about how many tokens the proposals and their instruction add to a conversation.
std::size_t tokens_for_proposals(const prompt::Prompt& prompt, const FittingContext& context) {
  const std::size_t with = prompt::estimated_tokens(render(prompt, context.templates));
  return with - std::min(with, prompt::estimated_tokens(*prompt.conversation));
}

prompt::ConversationPtr from_message(const prompt::Conversation& messages, std::size_t first) {
  auto kept = std::make_shared<prompt::Conversation>();
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (i >= first || messages[i].role == prompt::Role::System) { kept->push_back(messages[i]); }
  }
  return kept;
}

boost::asio::awaitable<BodyOrFailure> plain_body(EngineJob& job, TokenCounter& counter,
                                                 const ServerTraits& traits,
                                                 const FittingContext& context) {
  const openai::PlainRequest& plain = *plain_of(job);
  std::string body = openai::streaming_body(plain.body, plain.api_format, traits.fields);
  if (!may_be_truncated(job)) { co_return body; }
  const openai::TruncatableChat chat(body);
  const TurnBudget budget = budget_of(job, context);
  const auto cut = co_await fit_turns(counter, chat, budget);
  job.truncated.messages = cut.dropped;
  co_return chat.body(cut);
}

boost::asio::awaitable<BodyOrFailure> composed_body(EngineJob& job, TokenCounter& counter,
                                                    const ServerTraits& traits,
                                                    const FittingContext& context) {
  prompt::ChatGeneration generation = *chat_of(job);
  prompt::Sampling& sampling = generation.sampling;
  if (sampling.seed) { *sampling.seed += job.choice; }  // otherwise all answers are the same
  if (std::exchange(sampling.truncates, false)) {
    const prompt::ConversationPtr all = generation.prompt.conversation;
    const openai::TruncatableChat chat(
        openai::engine_body(*all, sampling, generation.form, traits.fields));
    TurnBudget budget = budget_of(job, context);
    budget.context_tokens -=
        std::min(tokens_for_proposals(generation.prompt, context), budget.context_tokens / 3);
    const auto cut = co_await fit_turns(counter, chat, budget);
    job.truncated.messages = cut.dropped;
    generation.prompt.conversation = from_message(*all, cut.first_message);
  }
  const auto fitted = co_await fit_prompt(counter, generation, context);
  if (!fitted) { co_return fitted.error(); }
  job.proposals_cut = fitted->proposals_cut;
  co_return openai::engine_body(fitted->messages, sampling, generation.form, traits.fields);
}

}  // namespace

boost::asio::awaitable<BodyOrFailure> body_for(EngineJob& job, ServerTraits traits,
                                               FittingContext context) {
  TokenCounter counter(job.client, traits.counting, traits.fields.model,
                       TokenCounter::kBytesPerToken - job.misjudged);
  if (plain_of(job) != nullptr) { co_return co_await plain_body(job, counter, traits, context); }
  co_return co_await composed_body(job, counter, traits, context);
}

}  // namespace murmur::engine
