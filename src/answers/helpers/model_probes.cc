#include "answers/helpers/model_probes.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "answers/helpers/layer.h"
#include "answers/tuning.h"

namespace murmur::moa {

bool ModelProbes::waits(const RunView& run, Orders& orders) {
  if (!ends_at_) {
    ends_at_ = run.now + std::min(kTuning.waiting.fast_max, share_of_time(run, 1, 4));
    const auto greeting =
        std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "Hi"});
    for (Member& member : run.cluster.members()) {
      if (member.is_model_known) { continue; }
      probes_.push_back(orders.start({.prompt = {greeting},
                                      .sampling = {.max_tokens = 1},
                                      .member = std::move(member),
                                      .purpose = Purpose::Probe,
                                      .due = *ends_at_}));
    }
  }
  if (run.now < *ends_at_ && std::ranges::any_of(probes_, &TaskState::is_open)) {
    orders.wake_at(*ends_at_);
    return true;
  }
  for (const TaskPtr& probe : std::exchange(probes_, {})) {
    orders.cancel(probe, CancelReason::Silent);
  }
  return false;
}

}  // namespace murmur::moa
