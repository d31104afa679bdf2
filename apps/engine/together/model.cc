#include "model.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <numeric>
#include <sstream>
#include <string_view>

#include "base/numbers.h"
#include "base/time.h"
#include "engine/families.h"
#include "engine_threads.h"

namespace murmur::together {
namespace {

/// Raise it when a message changes, or when llama.cpp changes the content of its cache.
constexpr int kProtocol = 2;

std::string metadata(const llama_model* weights, const std::string& key) {
  std::array<char, 64> text{};
  llama_model_meta_val_str(weights, key.c_str(), text.data(), text.size());
  return text.data();
}

}  // namespace

double metadata_number(const llama_model* weights, const char* suffix) {
  return number_or(metadata(weights, metadata(weights, "general.architecture") + suffix), 0.0);
}

double cost_at(const llama_model* weights, double position) {
  // A layer has about 12 * width^2 weights, and attention costs about 4 * width for each position.
  return 1 + (position / (3.0 * llama_model_n_embd(weights)));
}

void Pace::note(const llama_model* weights, Duration took, std::uint32_t layers, std::size_t tokens,
                std::uint32_t position) {
  constexpr double kMemoryS = 120;
  const double kept = std::exp(-to_seconds(took) / kMemoryS);
  const std::scoped_lock lock(mutex_);
  seconds_ = (kept * seconds_) + to_seconds(took);
  work_ = (kept * work_) + (static_cast<double>(layers * tokens) * cost_at(weights, position));
}

double Pace::layer_s() {
  const std::scoped_lock lock(mutex_);
  return std::max(seconds_ / work_, 1e-9);
}

bool can_be_shared(const llama_model* weights) {
  const std::string architecture = metadata(weights, "general.architecture");
  const bool has_experts = metadata_number(weights, ".expert_count") > 0;
  if (architecture == "lfm3") { return false; }  // a partner's first step fails in some shapes
  return !engine::architecture_of(architecture, has_experts).name.empty();
}

std::string Model::signature() const {
  std::ostringstream text;
  const auto write = [&](auto... values) { ((text << values << ' '), ...); };
  const llama_context_params& it = settings;
  write(kProtocol, LLAMA_STATE_SEQ_VERSION, llama_model_n_params(weights), it.type_k, it.type_v,
        it.flash_attn_type, it.attention_type, it.rope_scaling_type, it.rope_freq_base,
        it.rope_freq_scale, it.yarn_ext_factor, it.yarn_attn_factor, it.yarn_beta_fast,
        it.yarn_beta_slow, it.yarn_orig_ctx, it.n_rs_seq);
  return text.str();
}

Scratch::Scratch(const Model& model, std::uint32_t tokens, std::uint32_t streams) {
  llama_context_params settings = model.settings;
  settings.n_ctx = (tokens + kStepMax - 1) / kStepMax * kStepMax * streams;
  settings.n_batch = settings.n_ubatch = kStepMax;
  settings.n_seq_max = settings.n_outputs_max = streams;
  settings.n_outputs_max_per_seq = 0;
  settings.kv_unified = settings.embeddings = false;
  settings.pooling_type = LLAMA_POOLING_TYPE_NONE;
  context_.reset(llama_init_from_model(model.weights, settings));
}

bool Scratch::step(std::span<llama_token> tokens,
                   const std::function<bool(const LayeredGraph&)>& use) const {
  if (!context_) { return false; }
  std::array<std::int8_t, kStepMax> no_outputs{};
  llama_batch batch = llama_batch_get_one(tokens.data(), static_cast<std::int32_t>(tokens.size()));
  batch.logits = no_outputs.data();
  const OwnGraphs own([&](ggml_cgraph* graph, ggml_cplan* plan) {
    const LayeredGraph layered(graph, plan);
    return layered.shape() && use(layered) ? GGML_STATUS_SUCCESS : GGML_STATUS_ABORTED;
  });
  return llama_decode(context(), batch) == 0;
}

std::optional<Measurement> measure(const Model& model) {
  std::array<llama_token, kStepMin> tokens{};
  std::iota(tokens.begin(), tokens.end(), 0);
  const Scratch scratch(model, kStepMax, 1);
  Measurement best{.layer_s = 1};
  const auto time_first_layer = [&](const LayeredGraph& graph) {
    best.shape = graph.shape().value_or(Shape());
    const auto began = std::chrono::steady_clock::now();
    const bool is_computed = graph.result_of({0, 1}, {}).has_value();
    const double took_s = to_seconds(std::chrono::steady_clock::now() - began);
    best.layer_s = std::clamp(took_s / kStepMin, 1e-9, best.layer_s);
    return is_computed;
  };
  // The first round may have to fetch weights, and to wake threads.
  for (int round = 0; round < 2; ++round) {
    if (!scratch.step(tokens, time_first_layer)) { return std::nullopt; }
  }
  // One moment is a poor guess, unless it shows that another program has taken or left the cores.
  model.pace->note(model.weights, from_seconds(best.layer_s * kStepMin), 1, kStepMin, 0);
  best.layer_s = std::clamp(model.pace->layer_s(), best.layer_s / 2, best.layer_s * 2);
  return best;
}

}  // namespace murmur::together
