#include "node/run_client.h"

#include <string>
#include <utility>

namespace murmur::node {

void RunClient::tell_states(const moa::Run& run, Effects& out) {
  if (!watches_ || run.shows_layer() || run.layer() == 0) { return; }
  if (std::exchange(told_layer_, run.layer()) != run.layer()) { told_.clear(); }
  const auto& proposals = run.trace().layers.back().proposals;
  for (std::uint32_t seat = 0; seat < proposals.size(); ++seat) {
    const moa::ProposalOutcome state = proposals[seat].outcome;
    const bool is_new = seat == told_.size();
    if (!is_new && told_[seat] == state) { continue; }
    if (is_new) { told_.push_back(state); }
    told_[seat] = state;
    tell({run.layer(), seat, proposals[seat].node, state}, out);
  }
}

void RunClient::tell(const moa::Progress& progress, Effects& out) const {
  if (watches_) { out.actions.push_back(ReplyProgress{request_, progress}); }
}

void RunClient::send_proposal(const moa::Run& run, std::size_t seat, std::string_view text,
                              Effects& out) const {
  if (!watches_ || text.empty()) { return; }
  const std::string& node = run.trace().layers.back().proposals[seat].node;
  out.actions.push_back(ReplyProposalPiece{
      request_, {run.layer(), static_cast<std::uint32_t>(seat), node, std::string(text)}});
}

void RunClient::send(prompt::Delta piece, Effects& out) {
  if (piece.text.empty() && piece.reasoning.empty() && !piece.event) { return; }
  out.actions.push_back(ReplyPiece{request_, std::move(piece)});
}

void RunClient::finish(const moa::Run& run, moa::Answer answer, Effects& out) {
  send({std::move(answer.text)}, out);
  prompt::GenerationEnd& end = answer.written;
  end.finish = answer.finish;
  ReplyEnd reply{request_, std::move(end)};
  if (run.plan().trace != moa::TraceLevel::Off) { reply.trace = run.trace(); }
  out.actions.push_back(std::move(reply));
}

}  // namespace murmur::node
