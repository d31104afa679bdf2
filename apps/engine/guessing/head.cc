#include "head.h"

#include <common.h>
#include <llama-ext.h>

#include <cstdint>
#include <utility>

#include "engine_threads.h"
#include "guesser.h"

namespace murmur::guessing {
namespace {

constexpr llama_pos kHeadContext = 2048;
constexpr std::uint32_t kHeadBatch = 64;

auto sizes_of(const llama_model* it) {
  return std::pair(llama_model_n_embd_out(it), llama_vocab_n_tokens(llama_model_get_vocab(it)));
}

}  // namespace

std::unique_ptr<Head> Head::create(llama_model* weights, llama_context* target,
                                   llama_context_params settings) {
  if (weights == nullptr || sizes_of(weights) != sizes_of(llama_get_model(target))) { return {}; }
  if (llama_model_n_embd(weights) == llama_model_n_embd_out(weights)) {  // Gemma's is narrower
    settings.n_ctx = kHeadContext + (2 * kHeadBatch);
    settings.n_batch = settings.n_ubatch = kHeadBatch;
    settings.n_seq_max = 1;
  }
  settings.ctx_type = LLAMA_CONTEXT_TYPE_MTP;
  settings.ctx_other = target;
  settings.n_rs_seq = settings.n_outputs_max_per_seq = 0;
  settings.n_outputs_max = settings.n_seq_max;
  settings.embeddings = false;
  llama_context_ptr context(llama_init_from_model(weights, settings));
  return context ? std::make_unique<Head>(std::move(context), target) : nullptr;
}

Head::Head(llama_context_ptr context, llama_context* target)
    : context_(std::move(context)),
      target_(target),
      shares_cache_(llama_get_ctx_other(context_.get()) == target) {
  llama_set_embeddings_nextn(target, true, /*masked=*/true);
  llama_set_embeddings_nextn(context_.get(), true, /*masked=*/shares_cache_);
}

void Head::add_input(Token token, const float* state) {
  if (shares_cache_) { unread_.clear(); }
  if (state == nullptr) { return; }
  unread_.push_back({token, {state, state + llama_model_n_embd_out(llama_get_model(target_))}});
}

void Head::follow(const Tokens& text, std::size_t written) {
  if (written == 0 || unread_.size() + written > kHeadBatch || read_ > kHeadContext) {
    unread_.clear();
    read_ = 0;
  }
  for (std::int32_t row = 0; const Token token : std::span(text).last(written)) {
    add_input(token, llama_get_embeddings_nextn_ith(target_, row++));
  }
}

Line Head::draft(const WritingStep& step, const std::function<bool(const Line&)>& go_on) {
  const OwnGraphs own(compute_on_free_cores);
  if (!shares_cache_) { llama_memory_seq_rm(llama_get_memory(context_.get()), 0, read_, -1); }
  llama_pos position = std::exchange(read_, read_ + static_cast<llama_pos>(unread_.size()));
  Line line;
  for (common_batch batch(context_.get()); !unread_.empty(); batch.clear()) {
    const std::vector<Input> inputs = std::exchange(unread_, {});
    for (const Input& it : inputs) {
      const auto row = shares_cache_ ? batch.add(it.token, step.position, step.sequence, true)
                                     : batch.add(it.token, position++, 0, &it == &inputs.back());
      batch.set_embd_state(row, {it.state.data(), 1, it.state.size()});
    }
    if (llama_process(context_.get(), LLAMA_PROCESS_TYPE_DECODE, batch.get()) != 0) { break; }
    const std::vector<Guess> likely = likeliest_tokens(context_.get(), -1);
    if (likely.empty()) { break; }
    line.push_back(likely[0]);
    if (go_on(line)) {
      add_input(likely[0].piece.token,
                llama_get_embeddings_nextn_ith(context_.get(), batch.size() - 1));
    }
  }
  return line;
}

}  // namespace murmur::guessing
