#include "node/run_client.h"

#include <algorithm>
#include <string>
#include <utility>

namespace murmur::node {
namespace {

/// Returns -1 for a job that waits, 0 for one that has begun, and 1 to 101 while its prompt is
/// read.
int stage_of(const moa::Progress& progress) {
  if (progress.busy) { return -1; }
  const auto [processed, total] = progress.prefill.value_or(prompt::Prefill{});
  return total == 0 ? 0
                    : 1 + static_cast<int>(std::uint64_t{100} * std::min(processed, total) / total);
}

}  // namespace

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
    tell({run.layer(), seat, proposals[seat].node, state, is_new && proposals[seat].busy}, out);
  }
}

void RunClient::tell(const moa::Progress& progress, Effects& out) {
  if (!watches_) { return; }
  // A peer cannot flood the client: its progress is passed on only if it has come further.
  const int stage = stage_of(progress);
  int& told = stages_[progress.seat];
  if (progress.prefill && stage <= told) { return; }
  told = stage;
  out.actions.push_back(ReplyProgress{request_, progress});
}

void RunClient::tell_prefill(const moa::Run& run, std::size_t seat, prompt::Prefill prefill,
                             Effects& out) {
  tell({.layer = run.shows_layer() ? 0 : run.layer(),
        .seat = static_cast<std::uint32_t>(seat),
        .node = run.trace().layers.back().proposals[seat].node,
        .prefill = prefill},
       out);
}

void RunClient::send_proposal(const moa::Run& run, std::size_t seat, std::string_view text,
                              Effects& out) const {
  if (!watches_ || text.empty()) { return; }
  const std::string& node = run.trace().layers.back().proposals[seat].node;
  out.actions.push_back(ReplyProposalPiece{
      request_, {run.layer(), static_cast<std::uint32_t>(seat), node, std::string(text)}});
}

void RunClient::begin_answer(const moa::Run& run, const std::string& node, bool busy,
                             Effects& out) {
  held_.clear();
  // The first event names a writer among several; a node that answers alone sends only the second.
  if (run.layer() > 0) { tell({.layer = 0, .node = node}, out); }
  if (busy) { tell({.layer = 0, .node = node, .busy = true}, out); }
}

void RunClient::send(prompt::Delta piece, Effects& out) {
  if (!piece.has_output() && !piece.truncated.any()) { return; }
  if (holds_) { return held_.push_back(std::move(piece)); }
  out.actions.push_back(ReplyPiece{request_, std::move(piece)});
}

void RunClient::finish(const moa::Run& run, moa::Answer answer, Effects& out) {
  send({std::move(answer.text)}, out);
  for (prompt::Delta& piece : held_) {
    out.actions.push_back(ReplyPiece{request_, std::move(piece)});
  }
  prompt::GenerationEnd& end = answer.written;
  end.finish = answer.finish;
  ReplyEnd reply{request_, std::move(end)};
  if (run.plan().trace != moa::TraceLevel::Off) { reply.trace = run.trace(); }
  out.actions.push_back(std::move(reply));
}

}  // namespace murmur::node
