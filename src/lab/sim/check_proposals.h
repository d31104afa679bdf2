#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "answers/run/strategy.h"
#include "answers/trace/trace.h"
#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that no proposal counts twice or after its layer closed. The runs' own traces say what
/// counted (so plans must ask for them, moa::TraceLevel::Final), and this compares them with the
/// node's input. Each layer has at most k others, after the origin's own, all different, and each
/// proposal that counts has really ended while its layer was open. In a vote, a member may write
/// several, and each needs an end of its own.
///
/// A run of samples has one layer, in which a member may appear any number of times. There, each
/// sample that counts needs an end of its own, no more count than the plan has, and all are of one
/// model. Such runs, and those whose aggregator is a peer, need WorldOptions::reports_tasks.
class CheckProposals final : public Checker {
 public:
  explicit CheckProposals(std::size_t hosts) : Checker("proposals"), hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  struct Call {
    RunId run;
    std::uint32_t layer;
    NodeId peer;
  };
  struct Run {
    std::optional<moa::Plan> plan;
    std::uint32_t layer = 0;                               // the last that was opened
    std::map<std::uint32_t, std::multiset<NodeId>> ended;  // by layer: peers that ended in time
    std::size_t texts = 0;                                 // tasks that ended with a text
  };
  struct Host {
    bool has_lost_engine = false;  // then peers may write in the place of its own model
    std::map<RequestId, moa::Plan> asked;
    std::map<RunId, Run> runs;
    std::map<CallId, Call> calls;
  };

  void note_tasks(const Step& step);
  void close(const Step& step);
  void ask(const Step& step, const node::AskPeer& ask);
  void ask_to_join(const Step& step, const Run& run, std::size_t reads);
  void end(const Step& step, const node::ReplyEnd& end);
  void judge(const Step& step, const moa::Plan& plan, const moa::RunTrace& trace);
  void judge(const Step& step, const Run& run, std::uint32_t layer,
             const std::vector<moa::ProposalTrace>& proposals);
  void judge_samples(const Step& step, const moa::Plan& plan, const moa::RunTrace& trace);

  std::vector<Host> hosts_;
};

}  // namespace murmur::sim
