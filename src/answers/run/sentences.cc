#include "answers/run/sentences.h"

#include "base/say.h"

namespace murmur::moa {
namespace {

Sentence outcome_alone(ProposalOutcome outcome) {
  switch (outcome) {
    case ProposalOutcome::Pending: break;
    case ProposalOutcome::Done: return say("outcome_done");
    case ProposalOutcome::Cut: return say("outcome_cut");
    case ProposalOutcome::TooLong: return say("outcome_too_long");
    case ProposalOutcome::Empty: return say("outcome_empty");
    case ProposalOutcome::Refused: return say("outcome_refused");
    case ProposalOutcome::PeerFailed: return say("outcome_peer_failed");
    case ProposalOutcome::EngineFailed: return say("outcome_engine_failed");
    case ProposalOutcome::Late: return say("outcome_late");
  }
  return say("outcome_pending");
}

}  // namespace

Sentence say_kind(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: break;
    case Wanted::Fact: return say("kind_fact");
    case Wanted::Number: return say("kind_number");
    case Wanted::Option: return say("kind_choice");
  }
  return say("kind_open");
}

Sentence say_outcome(const ProposalTrace& generation) {
  Sentence said = outcome_alone(generation.outcome);
  if (!generation.node.empty()) { said = say("node_outcome", generation.node, said); }
  return generation.detail.empty() ? said : say("with_detail", said, generation.detail);
}

}  // namespace murmur::moa
