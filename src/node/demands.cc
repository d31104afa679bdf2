#include "node/demands.h"

#include <algorithm>

#include "answers/run/task.h"
#include "base/client_id.h"
#include "base/hash.h"

namespace murmur::node {

queueing::Demand demand_of(const PlainSubmitted& plain) {
  const std::size_t bytes = plain.generation.bytes;
  const std::size_t generations = prompt::generations_in(plain.generation);
  return {.bytes = bytes,
          .generations = generations,
          .parts = queueing::parts_for(bytes, plain.tokens_max),
          .client = plain.generation.client,
          .digest = plain.digest};
}

queueing::Demand demand_of(const wire::Propose& propose) {
  const std::size_t bytes =
      prompt::text_bytes(prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form});
  return {.bytes = bytes,
          .generations = prompt::generations_in(propose.form),
          .parts = queueing::parts_for(bytes, propose.sampling.max_tokens),
          .client = propose.client,
          .is_member = true};
}

queueing::Demand demand_of(const prompt::ChatGeneration& chat, const moa::Plan& plan,
                           const moa::Needs& needs) {
  const std::size_t bytes =
      prompt::text_bytes(chat.prompt) + (chat.form ? chat.form->fields.size() : 0);
  TraceHash digest;
  if (plan.client != ClientId{}) {
    digest.add(bytes);
    digest.add(chat.prompt.conversation->back().content);
  }
  // A limit on the answer says little about a run that joins texts, or reads documents.
  const bool is_bounded = plan.strategy.chooses_members && !plan.documents;
  const std::size_t parts =
      queueing::parts_for(bytes, is_bounded ? chat.sampling.max_tokens : std::nullopt);
  // That leaves 256 bytes for each token of a short text.
  const std::size_t text_bytes = moa::kProposalBytesMax / queueing::kPlaceParts * parts;
  return {.bytes = bytes + needs.texts * text_bytes,
          .generations = std::max(needs.own_jobs, prompt::generations_in(chat.form)),
          .parts = parts,
          .client = plan.client,
          .digest = digest.value()};
}

ClientId client_for_turns(const moa::Plan& plan) {
  return plan.strategy.as_in_paper ? party_of(plan.client) : plan.client;
}

}  // namespace murmur::node
