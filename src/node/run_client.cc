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
  const auto [processed, total, seconds_left] = progress.prefill.value_or(prompt::Prefill{});
  return total == 0 ? 0
                    : 1 + static_cast<int>(std::uint64_t{100} * std::min(processed, total) / total);
}

}  // namespace

void RunClient::tell(moa::Progress progress, Effects& out) {
  // A peer cannot flood the client: its progress is passed on only if it has come further.
  const int stage = stage_of(progress);
  int& told = stages_[progress.seat];
  if (progress.prefill && stage <= told) { return; }
  told = stage;
  out.actions.push_back(ReplyProgress{request_, std::move(progress)});
}

void RunClient::send(prompt::Delta&& piece, Effects& out) {
  if (!piece.has_output() && !piece.truncated.any()) { return; }
  if (holds_) { return held_.push_back(std::move(piece)); }
  if (holds_thoughts_ && !piece.event && !piece.reasoning.empty()) {
    if (held_.empty()) { held_.emplace_back(); }
    held_.back().reasoning += std::exchange(piece.reasoning, {});
    return send(std::move(piece), out);
  }
  // Thoughts stand before the answer.
  for (prompt::Delta& thoughts : std::exchange(held_, {})) {
    out.actions.emplace_back(ReplyPiece{request_, std::move(thoughts)});
  }
  out.actions.emplace_back(ReplyPiece{request_, std::move(piece)});
}

void RunClient::finish(const moa::Run& run, moa::Answer&& answer,
                       const std::vector<Sentence>& more_remarks, Effects& out) {
  send({std::move(answer.text)}, out);
  for (prompt::Delta& piece : held_) {
    out.actions.emplace_back(ReplyPiece{request_, std::move(piece)});
  }
  if (answer.reading) { out.actions.emplace_back(ReplyReading{request_, *answer.reading}); }
  ReplyEnd reply{request_};
  if (run.plan().trace != moa::TraceLevel::Off) {
    reply.trace = run.record().trace(answer, run.asked());
    reply.trace->kind = run.kind();
    std::vector<Sentence>& remarks = reply.trace->remarks;
    auto dissent = run.plan().formed ? std::nullopt : run.record().dissent(answer, run.asked());
    if (dissent) { remarks.push_back(*std::move(dissent)); }
    remarks.insert(remarks.end(), more_remarks.begin(), more_remarks.end());
  } else if (answer.is_corrected) {
    reply.trace = moa::RunTrace{.remarks = answer.remarks, .has_only_remarks = true};
  }
  prompt::GenerationEnd& end = answer.written;
  if (answer.reading) {  // all that the readers read and wrote led to the answer
    end.usage.prompt_tokens = static_cast<std::uint32_t>(std::min<std::uint64_t>(
        end.usage.prompt_tokens + run.record().helping_tokens(), UINT32_MAX));
  }
  end.finish = answer.finish;
  reply.end = std::move(end);
  out.actions.emplace_back(std::move(reply));
}

}  // namespace murmur::node
