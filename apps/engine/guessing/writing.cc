#include "writing.h"

#include <common.h>
#include <ggml-cpu.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "job.h"
#include "together/model.h"

namespace murmur::guessing {
namespace {

/// Estimates the weights that a token reads. Beside its experts, a model has about a twentieth.
double bytes_of_step(const llama_model* model) {
  const double experts = together::metadata_number(model, ".expert_count");
  const double used = together::metadata_number(model, ".expert_used_count");
  const double share = experts > 0 ? std::min(0.05 + (used / experts), 1.0) : 1;
  return share * static_cast<double>(llama_model_size(model));
}

/// Computes the first tokens of the vocabulary in steps of these sizes, and returns the last
/// logits.
std::vector<float> logits_after(llama_context* context, const std::vector<std::size_t>& steps) {
  llama_memory_clear(llama_get_memory(context), false);
  for (Token next = 0; const std::size_t size : steps) {
    Tokens tokens(size);
    std::iota(tokens.begin(), tokens.end(), next);
    next = tokens.back() + 1;
    std::vector<std::int8_t> outputs(size, 1);
    llama_batch batch = llama_batch_get_one(tokens.data(), static_cast<std::int32_t>(size));
    batch.logits = outputs.data();
    if (llama_decode(context, batch) != 0) { return {}; }
  }
  const float* const logits = llama_get_logits_ith(context, -1);
  if (logits == nullptr) { return {}; }
  return {logits, logits + llama_vocab_n_tokens(llama_model_get_vocab(llama_get_model(context)))};
}

bool has_gpu() {
  for (std::size_t i = 0; i < ggml_backend_reg_count(); ++i) {
    const std::string_view name = ggml_backend_reg_name(ggml_backend_reg_get(i));
    if (name != "CPU" && !name.starts_with("RPC")) { return true; }
  }
  return false;
}

/// Returns the most guesses of a step, so that a request that counts on its text gets the same.
std::size_t guesses_max(const Step& step, std::size_t exact) {
  const common_params_sampling& it = *step.sampling;
  const bool is_default = exact == 0 && step.job != nullptr && step.job->has_default_temperature;
  const bool is_repeatable = it.seed != LLAMA_DEFAULT_SEED || (it.temp <= 0 && !is_default) ||
                             it.top_k == 1 || it.top_p <= 0 || it.min_p >= 1;
  return is_repeatable ? exact : kLineMax;
}

}  // namespace

std::size_t exact_guesses_of(llama_context* context) {
  if (ggml_cpu_has_avx2() == 0 || has_gpu()) { return 0; }
  // ggml has other kernels from two, four and eight tokens.
  const std::size_t most = llama_n_rs_seq(context) > 0 ? llama_n_rs_seq(context) + 1 : 8;
  const std::vector<float> at_once = logits_after(context, {most});
  const bool is_exact = !at_once.empty() && at_once == logits_after(context, {most - 1, 1});
  llama_memory_clear(llama_get_memory(context), false);
  if (!is_exact) { return 0; }
  // The probe may not give one expert eight tokens.
  return together::metadata_number(llama_get_model(context), ".expert_count") > 0 ? 6 : kLineMax;
}

StepCosts measure_steps(llama_context* context) {
  constexpr std::size_t kStepMax = 8;  // Vulkan's kernels for more are made for prefill
  constexpr Duration kPatience = std::chrono::seconds(3);
  const auto time_of = [&](std::size_t size) {
    const auto began = Clock::now();
    logits_after(context, {size});
    return to_seconds(Clock::now() - began);
  };
  const std::size_t most = llama_n_rs_seq(context) > 0 ? llama_n_rs_seq(context) + 1 : kStepMax;
  time_of(1);
  const auto end = Clock::now() + kPatience;
  std::vector<double> seconds;
  for (std::size_t size = 1; size == 1 || (size <= most && Clock::now() < end); ++size) {
    seconds.push_back(std::min({time_of(size), time_of(size), time_of(size)}));
  }
  llama_memory_clear(llama_get_memory(context), false);
  return StepCosts(std::move(seconds));
}

Writing::Writing(Workshop& shop, std::string place, std::vector<std::string> tickets)
    : shop_(shop),
      members_(shop, std::move(place), std::move(tickets)),
      own_(own_sources(shop)) {}

void Writing::learn(Step& step) {
  constexpr std::size_t kDepthEvery = 256;
  if (tokens_ == 0 || step.text.size() / kDepthEvery != tokens_ / kDepthEvery) {
    shop_.costs.set_depth(
        static_cast<double>(llama_state_seq_get_size(shop_.context, step.sequence)) /
        bytes_of_step(shop_.model));
  }
  if (tokens_ == 0 || step.text.size() <= tokens_) {  // or the server has shifted its context
    prompt_tokens_ = step.text.size();
  } else if (stepped_at_) {
    step.written = step.text.size() - tokens_;
    shop_.costs.note(1 + taken_.choice.count, to_seconds(Clock::now() - *stepped_at_));
    for (const Offer& it : offers_) {
      it.source->record().rates.note(it.line, std::span(step.text).last(step.written));
    }
  }
  tokens_ = step.text.size();
  step.answered = tokens_ - prompt_tokens_;
}

void Writing::ask(Source& source, Step& step) {
  constexpr double kUsualGain = 1.3;
  step.is_served = taken_.choice.gain >= kUsualGain || members_.are_useful();
  Line line = source.draft(step);
  // The end of an answer must not reach the cache.
  const auto is_end = [this](const Guess& it) {
    return llama_vocab_is_eog(llama_model_get_vocab(shop_.model), it.piece.token);
  };
  line.erase(std::ranges::find_if(line, is_end), line.end());
  if (line.empty()) { return; }
  std::vector<double> reach = source.record().rates.reach_of(line);
  // ggml's own kernels take less time for four tokens than for two or three.
  if (shop_.exact_guesses == 0) { reach.resize(std::max<std::size_t>(reach.size(), 3)); }
  reach.resize(std::min(reach.size(), step.most));
  const StepCosts::Choice all{reach.size(), &source.record() == &shop_.of_text ? 2.0 : 3.0};
  offers_.push_back({&source, std::move(line), shop_.is_forced ? all : shop_.costs.choose(reach)});
  if (offers_.back().choice.gain > taken_.choice.gain) { taken_ = offers_.back(); }
}

Tokens Writing::guess(WritingStep next) {
  Step step{std::move(next)};
  step.most = std::min(step.most, guesses_max(step, shop_.exact_guesses));
  learn(step);
  offers_.clear();
  taken_ = {};
  stepped_at_.reset();
  if (!step.is_alone || step.most == 0) {
    members_.hang_up();
    return {};
  }
  ask(members_, step);
  for (const auto& source : own_) { ask(*source, step); }
  Tokens guesses;
  while (guesses.size() < taken_.choice.count) {
    guesses.push_back(taken_.line[std::min(guesses.size(), taken_.line.size() - 1)].piece.token);
  }
  stepped_at_ = Clock::now();
  return guesses;
}

void Writing::note_hits(std::size_t hits) const {
  if (taken_.source != nullptr) { taken_.source->accept(taken_.choice.count, hits); }
}

}  // namespace murmur::guessing
