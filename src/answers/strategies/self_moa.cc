#include "answers/helpers/samples.h"
#include "answers/run/machine.h"

namespace murmur::moa {
namespace {

class SelfMoa final : public Machine {
 public:
  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (!samples_.step(run, orders, run.plan.samples) || !samples_.is_done()) { return; }
    const std::vector<TaskPtr> all = samples_.ready();
    samples_.join(run, orders, all, all.size());
  }

 private:
  Samples samples_;
};

Needs needs_of_self_moa(const Plan& plan, std::size_t /*peers*/) {
  return {plan.samples, plan.samples};
}

}  // namespace

/// The best model answers several times, and joins its own answers. Source: Li et al., "Rethinking
/// Mixture-of-Agents" (2025).
constinit const Strategy Strategy::kSelfMoa{.name = "self-moa",
                                            .summary = "join several samples of the best model",
                                            .make = make_machine<SelfMoa>,
                                            .needs = needs_of_self_moa,
                                            .takes_samples = true,
                                            // All stand in one prompt, and a peer takes 65.
                                            .samples_max = 64};

}  // namespace murmur::moa
