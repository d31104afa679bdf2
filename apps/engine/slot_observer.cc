// The one observer of the server's slots. It applies slot_rules.h, and brings in the store of
// states and the helpers.
#include <murmur_server.h>
#include <server-task.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "hooks.h"
#include "partners.h"
#include "slot_rules.h"
#include "states/keeper.h"

namespace murmur {
namespace {

using hooks::Slot;

/// Returns how many tokens a step's guesses may have, if the model must take them all back.
std::int32_t undone_max_of(const hooks::LoadedModel& model) {
  if (model.removal == COMMON_CONTEXT_SEQ_RM_TYPE_RS) {
    return static_cast<std::int32_t>(llama_n_rs_seq(model.context));
  }
  return model.removal == COMMON_CONTEXT_SEQ_RM_TYPE_PART ? INT32_MAX : 0;
}

class Observer : public hooks::SlotObserver {
 public:
  void make_room(common_params& params) override {
    // The server must drop no checkpoint by its own rule. It calls this again when it wakes.
    if (params.n_ctx_checkpoints > 0 && params.n_ctx_checkpoints != INT32_MAX) {
      checkpoints_kept_ = static_cast<std::size_t>(params.n_ctx_checkpoints);
      params.n_ctx_checkpoints = INT32_MAX;
    }
    partners::make_room(params);
  }

  bool open(const hooks::LoadedModel& model) override {
    const common_params& params = model.params;
    partners::note_context(model.weights, model.context, params);
    has_store_ = !model.has_draft && states::open_store(model, [this](int sequence) {
      return checkpoints_->likely_changes(sequence);
    });
    undone_max_ = undone_max_of(model);
    // Further checkpoints may take half as much memory as the store, which can drop them again.
    const std::uint64_t spare = has_store_ ? states::memory_bytes_of(params) / 2 : 0;
    checkpoints_.emplace(CheckpointRules::Limits{
        .kept = checkpoints_kept_,
        .spare_bytes = spare / static_cast<std::uint64_t>(params.n_parallel),
        .makes_regular = params.cache_ram_mib != 0,
        .least_gap = params.checkpoint_min_step,
        .step = static_cast<std::int32_t>(llama_n_ubatch(model.context)),
        .batch = static_cast<std::int32_t>(llama_n_batch(model.context))});
    return has_store_;
  }

  void run(const std::function<void()>& wake, const std::function<void()>& loop) override {
    has_store_ ? states::run_loop(wake, loop) : loop();
  }

  bool may_reuse(Slot slot, const server_task& task) override {
    return !has_store_ || states::may_reuse(slot, task);
  }

  void begin(Slot slot, bool reads_in_steps) override {
    // The server refuses other prompts, and these must not cost the slot its state.
    const std::int32_t tokens = slot.task->n_tokens();
    const bool is_read = tokens > 0 && (tokens < slot.tokens_max || !reads_in_steps);
    if (has_store_ && (is_read || slot.task->is_child())) { states::change_prompt(slot); }
    checkpoints_->begin(slot);
  }

  void see(const std::vector<Slot>& slots) override {
    busy_ = std::ranges::count_if(slots, [](Slot it) { return it.task != nullptr; });
    if (has_store_) { states::see(slots); }
  }

  hooks::ReadingPlan plan_reading(Slot slot, const hooks::Batch& batch) override {
    return checkpoints_->plan_reading(slot, batch, partners::plan_step);
  }

  bool wants_checkpoint(Slot slot) override { return checkpoints_->wants_one_in_answer(slot); }

  std::vector<std::int32_t> guess(Slot slot, std::int32_t last, std::int32_t left) override {
    std::optional<WritingStep> step = writing_step(slot, last, left, undone_max_);
    if (!step) { return {}; }
    step->is_alone = busy_ == 1;
    return partners::guess(*std::move(step));
  }

  void note_hits(Slot slot, std::size_t hits) override {
    partners::note_hits(slot.task->id, slot.task->params.job.get(), hits);
  }

 private:
  std::size_t checkpoints_kept_ = 0;
  std::optional<CheckpointRules> checkpoints_;
  bool has_store_ = false;
  std::int32_t undone_max_ = 0;
  std::ptrdiff_t busy_ = 0;
};

}  // namespace

void install_slot_observer() {
  static auto* one = new Observer();  // a thread may still compute while the process ends
  hooks::slot_observer = one;
  states::on_erasure(partners::forget_texts);
}

}  // namespace murmur
