#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "answers/helpers/layer.h"
#include "answers/helpers/samples.h"
#include "answers/prompt/token_estimate.h"
#include "answers/run/machine.h"
#include "answers/tuning.h"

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

namespace {

/// Returns how many of the texts one step joins: as many as leave the model room to write one of
/// their length, but at least two.
std::size_t fitting(const std::vector<TaskPtr>& texts, const RunView& run, std::size_t context) {
  // The instruction repeats the question.
  std::size_t tokens = prompt::estimated_tokens(*run.conversation) +
                       prompt::estimated_tokens(prompt::question_of(*run.conversation)) +
                       kTuning.joining.template_tokens;
  std::size_t longest = 0;
  std::size_t count = 0;
  for (; count < std::min(texts.size(), kTuning.joining.window); ++count) {
    const std::size_t reported = texts[count]->usage.completion_tokens;
    const std::size_t length =
        reported > 0 ? reported : prompt::estimated_tokens(texts[count]->text);
    tokens += length;
    longest = std::max(longest, length);
    if (count >= 2 && context > 0 && tokens + longest > context) { break; }
  }
  return count;
}

class SelfMoaSeq final : public Machine {
 public:
  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (!samples_.step(run, orders, kTuning.scheduling.window - 1)) { return; }
    if (fold_ && run.is_out_of_time()) { orders.cancel(fold_); }
    if (fold_ && fold_->is_open()) { return; }
    if (fold_) { take_fold(); }
    std::vector<TaskPtr> texts = samples_.ready();
    if (so_far_) { texts.insert(texts.begin(), so_far_); }
    const std::size_t count = fitting(texts, run, samples_.context_tokens());
    const bool takes_all = count == texts.size();
    if (takes_all && count < kTuning.joining.window && !samples_.is_done()) { return; }
    texts.resize(count);
    const std::size_t fresh = count - (so_far_ ? 1 : 0);
    const bool must_end = samples_.was_cut_short() || run.obstacle() || failures_ > 1;
    if ((takes_all && samples_.is_done()) || must_end) {
      return samples_.join(run, orders, std::move(texts), joined_ + fresh);
    }
    start_fold(run, orders, texts, fresh);
  }

 private:
  void start_fold(const RunView& run, Orders& orders, const std::vector<TaskPtr>& texts,
                  std::size_t fresh) {
    fold_ = orders.start({.prompt = {run.conversation, texts_of(texts)},
                          .sampling = run.likeliest(run.sampling_for(2, joined_ + failures_)),
                          .model = samples_.model(),
                          .purpose = Purpose::Join,
                          .depth = 2});
    folded_ = fresh;
  }

  /// The samples of a step that failed are joined by the next one.
  void take_fold() {
    if (is_usable(*fold_)) {
      so_far_ = fold_;
      samples_.take(folded_);
      joined_ += folded_;
      failures_ = 0;
    } else {
      ++failures_;
    }
    fold_.reset();
  }

  Samples samples_;
  TaskPtr so_far_;            // the running synthesis
  std::size_t joined_ = 0;    // samples in it
  TaskPtr fold_;              // the step under way
  std::size_t folded_ = 0;    // its new samples
  std::size_t failures_ = 0;  // of steps, in a row
};

Needs needs_of_self_moa_seq(const Plan& plan, std::size_t /*peers*/) {
  const std::size_t held = std::min<std::size_t>(plan.samples, kTuning.scheduling.window);
  return {held + 2, held};
}

}  // namespace

/// Self-MoA with a sliding window: each step joins the synthesis so far and the next few samples,
/// while further samples are written. So any number of them fits a small context. Source: Li et al.
/// (2025), whose window repeats the synthesis so far; here it stands once, to save room.
constinit const Strategy Strategy::kSelfMoaSeq{.name = "self-moa-seq",
                                               .summary = "as self-moa, a few samples at a time",
                                               .make = make_machine<SelfMoaSeq>,
                                               .needs = needs_of_self_moa_seq,
                                               .takes_samples = true};

}  // namespace murmur::moa
