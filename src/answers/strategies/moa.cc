#include <algorithm>
#include <utility>
#include <vector>

#include "answers/helpers/candidates.h"
#include "answers/helpers/layer.h"
#include "answers/helpers/synthesis.h"
#include "answers/run/machine.h"
#include "answers/tuning.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

/// Returns the strongest members, without those that have just failed in `layer`. This node
/// is among them as the last resort.
std::vector<Member> strongest_after(const std::vector<TaskPtr>& layer, const RunView& run) {
  std::vector<Member> members = run.cluster.members();
  std::erase_if(members, [&](const Member& member) { return has_failed_in(layer, member.node); });
  const bool own_works = std::ranges::any_of(members, &Member::own);
  std::vector<Member> best = best_of(candidates_among(std::move(members), run), run, Effort::Best,
                                     kTuning.joining.writers_max);
  if (own_works && std::ranges::none_of(best, &Member::own)) { best.push_back(run.cluster.own()); }
  return best;
}

/// Says who synthesises. If that is not the strongest member, the user wonders why.
Sentence why_aggregator(const std::vector<Member>& writers, const RunView& run) {
  if (run.cluster.own_model().is_needed) { return say("several_answers"); }
  const std::vector<Member> strongest = best_of(run.cluster.members(), run, Effort::Best, 1);
  if (run.plan.formed || writers.empty() || strongest.empty() ||
      strongest.front().model == writers.front().model) {
    return say("strongest_synthesises");
  }
  return say("better_cannot_join", strongest.front().name);
}

class Moa final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (layers_.waits(run, event, orders)) {
      if (reads_ahead_) { read_ahead_.step(run, layers_.newest(), orders); }
      return;
    }
    if (layers_.can_open(run)) {
      reads_ahead_ = layers_.count() + 1 == run.plan.layers && will_read_ahead(run);
      return layers_.open(run, orders, reads_ahead_);
    }
    std::vector<TaskPtr> proposals = read_ahead_.in_order(layers_.proposals());
    if (run.plan.aggregator == Aggregator::Strongest) {
      std::vector<Member> writers = strongest_after(layers_.newest(), run);
      Sentence reason = why_aggregator(writers, run);
      return orders.hand_over(
          answer_by({std::move(proposals), std::move(reason), std::move(writers)}));
    }
    orders.hand_over(run.plan.formed
                         ? answer_in_form(std::move(proposals))
                         : answer_by({std::move(proposals), say("always_synthesises")}));
  }

 private:
  /// The tools of a form stand before the proposals in a prompt, and only the answer gets them.
  static bool will_read_ahead(const RunView& run) {
    if (!run.plan.read_ahead || run.plan.formed || !run.cluster.own_model().can_read_ahead) {
      return false;
    }
    if (run.plan.aggregator == Aggregator::Own) { return true; }
    const std::vector<Member> strongest = strongest_after({}, run);
    return !strongest.empty() && strongest.front().own;
  }

  Layers layers_;
  ReadAhead read_ahead_;
  bool reads_ahead_ = false;
};

}  // namespace

/// Algorithm 1 of the paper: all layers, then a synthesis. With Aggregator::Strongest it is the MoA
/// of Together AI (Wang et al. 2024), in which the best model aggregates.
constinit const Strategy Strategy::kMoa{.name = "moa",
                                        .summary = "always synthesise",
                                        .make = make_machine<Moa>,
                                        .needs = needs_of_layers,
                                        .as_in_paper = true,
                                        .takes_aggregator = true};

}  // namespace murmur::moa
