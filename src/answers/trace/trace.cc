#include "answers/trace/trace.h"

namespace murmur::moa {

std::string_view to_string(ProposalOutcome outcome) {
  switch (outcome) {
    case ProposalOutcome::Pending: return "pending";
    case ProposalOutcome::Done: return "done";
    case ProposalOutcome::Cut: return "cut";
    case ProposalOutcome::TooLong: return "too_long";
    case ProposalOutcome::Empty: return "empty";
    case ProposalOutcome::Refused: return "refused";
    case ProposalOutcome::PeerFailed: return "peer_failed";
    case ProposalOutcome::EngineFailed: return "engine_failed";
    case ProposalOutcome::Late: return "late";
  }
  return "pending";
}

std::string_view to_string(AnswerPath path) {
  switch (path) {
    case AnswerPath::Alone: return "alone";
    case AnswerPath::Vote: return "vote";
    case AnswerPath::Synthesis: return "synthesis";
    case AnswerPath::Selection: return "selection";
    case AnswerPath::Draft: return "draft";
    case AnswerPath::Strongest: return "strongest";
  }
  return "alone";
}

std::string_view to_string(Sureness sureness) {
  if (sureness == Sureness::Sure) { return "sure"; }
  return sureness == Sureness::Likely ? "likely" : "unsettled";
}

Sentence say_kind(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: break;
    case Wanted::Fact: return say("kind_fact");
    case Wanted::Number: return say("kind_number");
    case Wanted::Option: return say("kind_choice");
  }
  return say("kind_open");
}

bool is_usable(const ProposalTrace& proposal) {
  switch (proposal.outcome) {
    case ProposalOutcome::Done:
    case ProposalOutcome::Cut:
    case ProposalOutcome::TooLong: return true;
    default: return false;
  }
}

std::string_view complete_text(const ProposalTrace& proposal) {
  return proposal.outcome == ProposalOutcome::Done ? std::string_view(proposal.text) : "";
}

}  // namespace murmur::moa
