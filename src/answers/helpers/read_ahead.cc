#include "answers/helpers/read_ahead.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "answers/helpers/proposals.h"
#include "answers/tuning.h"
#include "base/utf8.h"

namespace murmur::moa {
namespace {

/// Returns whether an open proposal is about as long as one that the token limit has cut.
bool is_near_limit(const TaskState& open, const std::vector<TaskPtr>& layer) {
  return std::ranges::any_of(layer, [&](const TaskPtr& other) {
    const std::size_t limit = other->text.size();
    const auto [shorter, longer] = std::minmax({limit, open.text.size()});
    return other->outcome == ProposalOutcome::Cut && longer - shorter <= limit / 4;
  });
}

/// Returns the texts of the proposals, with at most `last_bytes` of the last one.
prompt::ProposalsPtr beginning_of(const std::vector<TaskPtr>& proposals, std::size_t last_bytes) {
  prompt::Proposals texts = *texts_of(proposals);
  texts.back().resize(utf8_prefix(texts.back(), last_bytes).size());
  return std::make_shared<const prompt::Proposals>(std::move(texts));
}

}  // namespace

bool ReadAhead::may_reorder(const RunView& run, const std::vector<TaskPtr>& layer) const {
  // One that ends in a moment keeps its place: there would be no time to read it again.
  const bool ends_soon =
      !read_.empty() && read_.back()->is_open() && is_near_limit(*read_.back(), layer);
  return !run.sampling.seed && !ends_soon;
}

/// Returns the finished proposals and, as the last one, at most one that is open.
std::vector<TaskPtr> ReadAhead::readable(const RunView& run,
                                         const std::vector<TaskPtr>& layer) const {
  std::vector<TaskPtr> order = run.sampling.seed ? layer : in_order(layer);
  std::erase_if(order, [](const TaskPtr& it) { return !it->is_open() && !is_usable(*it); });
  if (may_reorder(run, layer)) {
    const auto open = std::stable_partition(order.begin(), order.end(),
                                            [](const TaskPtr& it) { return !it->is_open(); });
    // It stays with the open one that it has begun, or else takes the longest.
    if (open != order.end() && std::ranges::count(read_, *open) == 0) {
      std::ranges::stable_sort(open, order.end(), std::greater(),
                               [](const TaskPtr& it) { return it->text.size(); });
    }
  }
  const auto open = std::ranges::find_if(order, &TaskState::is_open);
  const bool is_worth_it =
      open != order.end() && (*open)->text.size() >= kTuning.joining.read_step_bytes;
  order.erase(is_worth_it ? open + 1 : open, order.end());
  return order;
}

void ReadAhead::step(const RunView& run, const std::vector<TaskPtr>& layer, Orders& orders) {
  // After a failure, or if the proposals do not fit uncut, further reading would be in vain too.
  if (reader_ && (reader_->is_open() || reader_->error || reader_->prompt_cut)) { return; }
  if (!run.cluster.own_model().can_read_ahead) { return; }
  std::vector<TaskPtr> order = readable(run, layer);
  if (order.empty()) { return; }
  std::size_t bytes = order.back()->text.size();
  const std::size_t step = order.back()->is_open() ? kTuning.joining.read_step_bytes : 1;
  if (order == read_ && bytes < last_bytes_ + step) { return; }
  // If another one finishes first, this one was read in vain, and the engine must soon be free.
  if (order.back()->is_open() && may_reorder(run, layer) &&
      std::ranges::count_if(layer, &TaskState::is_open) > 1) {
    bytes = std::min(bytes, (order == read_ ? last_bytes_ : 0) + 2 * step);
  }
  reader_ = orders.start(
      {.prompt = {run.conversation, beginning_of(order, bytes), prompt::ProposalUse::ReadAhead},
       .sampling = run.sampling,
       .member = run.cluster.own(),
       .purpose = Purpose::ReadAhead});
  read_ = std::move(order);
  last_bytes_ = bytes;
}

std::vector<TaskPtr> ReadAhead::in_order(std::vector<TaskPtr> proposals) const {
  if (read_.empty()) { return proposals; }
  std::ranges::stable_sort(proposals, {}, [&](const TaskPtr& proposal) {
    return std::ranges::find(read_, proposal) - read_.begin();
  });
  return proposals;
}

}  // namespace murmur::moa
