#include "slot_rules.h"

#include <server-task.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "checkpoints.h"

namespace murmur {
namespace {

/// A template may write the opening of an answer differently once that is over.
constexpr std::int32_t kOpeningTokens = 4;
/// Two records of a batch, or two answers, may begin alike by chance.
constexpr std::int32_t kChanceTokens = 16;

std::int64_t last_checkpoint(hooks::Slot slot) {
  return slot.prompt->checkpoints.empty() ? 0 : slot.prompt->checkpoints.back().n_tokens;
}

}  // namespace

void CheckpointRules::begin(hooks::Slot slot) {
  const server_task& task = *slot.task;
  const bool is_cached = task.params.cache_prompt && !task.is_stateless();
  const auto same =
      static_cast<std::int32_t>(is_cached ? slot.prompt->tokens.get_common_prefix(task.tokens) : 0);
  Prompt& it = prompts_[slot.sequence] = {.fork = same - kChanceTokens, .likely_changes = {}};
  // Users edit their last question, and templates rewrite the turns after it.
  for (const common_chat_msg_span& span : task.params.message_spans.spans) {
    if (span.role != COMMON_CHAT_ROLE_USER) { continue; }
    it.likely_changes = {static_cast<std::int64_t>(span.pos),
                         static_cast<std::int64_t>(span.pos + span.len) + kChanceTokens};
  }
  it.likely_changes.push_back(same);
  it.likely_changes.push_back(task.n_tokens() - kOpeningTokens);
}

/// Returns the places for checkpoints that do not depend on the ones before them.
std::vector<std::int32_t> CheckpointRules::places_in(hooks::Slot slot) {
  const std::int32_t tokens = slot.task->n_tokens();
  std::vector<std::int32_t> places{prompts_[slot.sequence].fork,
                                   slot.task->params.message_spans.last_user_message_pos(),
                                   tokens - std::min(limits_.batch, kOpeningTokens + limits_.step)};
  for (std::int32_t at = 0; at < tokens; at += checkpoints::kSpacing) { places.push_back(at); }
  return places;
}

bool CheckpointRules::is_regular(hooks::Slot slot) const {
  return limits_.makes_regular &&
         checkpoints::is_regular(last_checkpoint(slot), slot.prompt->n_tokens());
}

bool CheckpointRules::is_far_from_last(hooks::Slot slot, std::int32_t position) const {
  return slot.prompt->checkpoints.empty() || position > last_checkpoint(slot) + limits_.least_gap;
}

std::int32_t CheckpointRules::own_end(hooks::Slot slot, const std::vector<std::int32_t>& places) {
  std::int32_t end = slot.task->n_tokens();
  const auto stop_at = [&](std::int32_t place) {
    if (place > slot.prompt->n_tokens()) { end = std::min(end, place); }
  };
  stop_at(end - std::min(limits_.batch, kOpeningTokens));
  std::ranges::for_each(places, stop_at);
  for (const common_chat_msg_span& span : slot.task->params.message_spans.spans) {
    const auto place = static_cast<std::int32_t>(span.pos);
    if (span.role == COMMON_CHAT_ROLE_USER && is_far_from_last(slot, place)) { stop_at(place); }
  }
  return end;
}

/// Returns whether the step up to `end` begins with a checkpoint.
bool CheckpointRules::is_due(hooks::Slot slot, std::int32_t end) {
  const std::int32_t position = slot.prompt->n_tokens();
  const common_chat_msg_spans& spans = slot.task->params.message_spans;
  return slot.task->n_tokens() < end + limits_.step || is_regular(slot) ||
         position == prompts_[slot.sequence].fork || position == spans.last_user_message_pos() ||
         (spans.is_user_start(position) && is_far_from_last(slot, position));
}

hooks::ReadingPlan CheckpointRules::plan_reading(hooks::Slot slot, const hooks::Batch& batch,
                                                 const Helpers& helpers) {
  const server_task& task = *slot.task;
  const std::int32_t position = slot.prompt->n_tokens();
  Prompt& prompt = prompts_[slot.sequence];
  if (!std::exchange(prompt.has_begun, true) && prompt.fork < position + (2 * kChanceTokens)) {
    prompt.fork = -1;  // it would spare too little
  }
  const llama_tokens text = task.tokens.get_text_tokens();
  PromptStep step{task.params.job.get(), slot.sequence, text.data(), position, task.n_tokens(), {}};
  if (batch.needs_checkpoints) {
    step.end -= kOpeningTokens;
    step.checkpoints = places_in(slot);
  }
  const bool may_be_helped = batch.is_free && std::ssize(text) == task.n_tokens();
  const std::int32_t helped_end = may_be_helped ? helpers(step) : 0;
  if (!batch.needs_checkpoints) { return {helped_end > 0 ? helped_end : task.n_tokens()}; }

  const std::int32_t limit = helped_end > 0 ? helped_end : own_end(slot, step.checkpoints);
  std::int32_t end = position;
  while (end < std::min({limit, position + batch.room, task.n_tokens()}) &&
         task.tokens[static_cast<std::size_t>(end)] != LLAMA_TOKEN_NULL) {
    ++end;
  }
  // Helpers take short steps, and most of those need none.
  const bool is_place = helped_end == 0 || std::ranges::count(step.checkpoints, position) > 0;
  const bool makes_one = position > 0 && !batch.follows_picture && is_place && is_due(slot, end);
  if (makes_one) { make_room(slot); }
  return {end, makes_one};
}

bool CheckpointRules::wants_one_in_answer(hooks::Slot slot) {
  const bool makes_one = !slot.prompt->checkpoints.empty() && is_regular(slot);
  if (makes_one) { make_room(slot); }
  return makes_one;
}

void CheckpointRules::make_room(hooks::Slot slot) {
  auto& all = slot.prompt->checkpoints;
  const std::int64_t position = slot.prompt->n_tokens();
  all.remove_if([&](const common_prompt_checkpoint& it) { return it.n_tokens == position; });
  while (!all.empty()) {
    std::vector<std::int64_t> positions;
    for (const common_prompt_checkpoint& it : all) { positions.push_back(it.n_tokens); }
    positions.push_back(position);
    const auto surplus =
        checkpoints::surplus(positions, likely_changes(slot.sequence), limits_.kept,
                             limits_.spare_bytes / (all.back().size() + 1));
    if (!surplus) { return; }
    all.erase(std::next(all.begin(), static_cast<std::ptrdiff_t>(*surplus)));
  }
}

std::optional<WritingStep> writing_step(hooks::Slot slot, std::int32_t last, std::int32_t left,
                                        std::int32_t undone_max) {
  const task_params& request = slot.task->params;
  if (undone_max == 0 || request.post_sampling_probs || request.sampling.backend_sampling) {
    return std::nullopt;
  }
  // A full context must end the answer at the same token as without guesses.
  constexpr std::int32_t kMargin = 4;
  std::int32_t most = std::min(undone_max, slot.tokens_max - slot.prompt->n_tokens() - kMargin);
  if (left > 0) { most = std::min(most, left - 1); }
  WritingStep step{.task = slot.task->id,
                   .text = slot.prompt->tokens.get_text_tokens(),
                   .most = static_cast<std::size_t>(std::max(most, 0)),
                   .sequence = slot.sequence,
                   .position = slot.prompt->tokens.pos_next(),
                   .job = request.job.get(),
                   .sampling = &request.sampling};
  step.text.push_back(last);
  return step;
}

}  // namespace murmur
