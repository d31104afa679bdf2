#include "writer.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "platform/machine.h"

namespace murmur::together {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint32_t kTokensMin = 3 * kStepMin;
constexpr double kAloneMinS = 2;  // a shorter reading does not pay for the greeting
constexpr double kGainMin = 1.15;
/// The writer waits this part of its own time for partners to answer.
constexpr double kGreetingShare = 0.03;
constexpr double kCreditMaxS = 2;

}  // namespace

ggml_status compute_alone(const Model& model, const hooks::Step& batch, ggml_cgraph* graph,
                          ggml_cplan* plan) {
  const bool tells_pace =
      model.weights != nullptr && std::cmp_greater_equal(batch.tokens, kStepMin / 2);
  const std::optional<Shape> shape = tells_pace ? LayeredGraph(graph, plan).shape() : std::nullopt;
  const auto began = Clock::now();
  const ggml_status status = compute_what_counts(graph, plan);
  if (shape && status == GGML_STATUS_SUCCESS) {
    model.pace->note(model.weights, Clock::now() - began, shape->count() - 1, batch.tokens,
                     static_cast<std::uint32_t>(batch.position));
  }
  return status;
}

Reading::Reading(const Model& model, Experience& experience, std::string place,
                 std::vector<std::string> tickets)
    : model_(model),
      experience_(experience),
      place_(std::move(place)),
      tickets_(std::move(tickets)) {}

std::int32_t Reading::plan_step(const PromptStep& step) {
  if (is_over_) { return 0; }
  if (shares_.empty()) {
    position_ = static_cast<std::uint32_t>(step.position);
    find_partners(step, static_cast<std::uint32_t>(std::max(step.end - step.position, 0)));
  } else if (std::cmp_not_equal(step.position, position_)) {
    go_on_alone("another request needs the engine");
  }
  if (is_over_) { return 0; }
  if (!shares_.empty()) { return static_cast<std::int32_t>(ends_[steps_done_]); }
  // A partner may still answer, so it reads only a little before it looks again.
  return static_cast<std::int32_t>(
      step_ends(position_, position_ + kStepMin, kStepMin, step.checkpoints).front());
}

void Reading::find_partners(const PromptStep& step, std::uint32_t tokens) {
  const bool is_futile =
      Clock::now() < experience_.futile_until && tokens < 2 * experience_.futile_tokens;
  if (tokens < kTokensMin || is_futile) { return go_on_alone(nullptr); }
  std::optional<Measurement>& own = experience_.own;
  if (!own) { own = measure(model_); }
  if (!own) { return go_on_alone("the model does not run on the processor alone"); }
  const double alone_s = own->layer_s * own->shape.count() * tokens * mean_cost(tokens);
  if (alone_s < kAloneMinS && !experience_.is_forced) { return go_on_alone(nullptr); }

  const Duration wait = patience(pipeline_ ? 0 : std::min(kGreetingShare * alone_s, 1.0));
  if (!pipeline_) { pipeline_ = std::make_unique<Pipeline>(place_, tickets_, model_.signature()); }
  if (pipeline_->wait_for(Pipeline::Stage::Linked, wait).empty()) {
    const bool all_are_gone = pipeline_->wait_for(Pipeline::Stage::Called, {}).empty();
    if (all_are_gone) { go_on_alone("no partner has time, and the same settings"); }
    return;
  }
  // The partners measure at the same moment. One that takes far longer would add little.
  const auto began = Clock::now();
  const Measurement now = measure(model_).value_or(*own);
  own = now;
  const std::vector<std::size_t> offered = pipeline_->wait_for(
      Pipeline::Stage::Offered, patience(std::min(3 * to_seconds(Clock::now() - began), 2.0)));
  if (!offered.empty()) { start(step, tokens, now, offered); }
}

void Reading::start(const PromptStep& step, std::uint32_t tokens, const Measurement& own,
                    std::vector<std::size_t> offered) {
  const std::uint32_t streams = model_.settings.kv_unified ? 1 : llama_n_seq_max(model_.context);
  std::erase_if(offered, [&](std::size_t it) {
    return pipeline_->spare_mib_of(it) < own.shape.needed_mib(position_ + tokens, streams);
  });
  std::vector<Speed> speeds(offered.size());
  std::ranges::transform(offered, speeds.begin(), [&](std::size_t it) {
    const Speed first = experience_.is_forced ? Speed{own.layer_s, 1e12} : pipeline_->speed_of(it);
    return Speed{first.layer_s * mean_cost(tokens), first.bytes_per_s};
  });
  const double layer_s = own.layer_s * mean_cost(tokens);
  const std::size_t prefix_bytes =
      position_ > 0 ? llama_state_seq_get_size(model_.context, step.sequence) : 0;
  const auto plan = best_plan(own.shape, {tokens, prefix_bytes, layer_s}, speeds);
  const bool has_room =
      prefix_bytes <=
      std::min<std::uint64_t>(platform::free_memory_bytes().value_or(UINT64_MAX) / 2, UINT32_MAX);
  if (!plan || !has_room) { return go_on_alone("too little memory is free"); }
  if (plan->gain < kGainMin && !experience_.is_forced) {
    if (best_plan(own.shape, {tokens, 0, layer_s}, speeds).value_or(Plan()).gain < kGainMin) {
      experience_.futile_tokens = tokens;
      experience_.futile_until = Clock::now() + std::chrono::minutes(1);
    }
    return go_on_alone("the partners or their links are too slow");
  }
  shares_ = plan->shares;
  for (Plan::Share& share : shares_) {
    std::fprintf(stderr, "reading together: layers %u to %u at %.2f of our speed, %.0f Mbit/s\n",
                 share.layers.begin + 1, share.layers.end, layer_s / speeds[share.partner].layer_s,
                 speeds[share.partner].bytes_per_s * 8e-6);
    share.partner = offered[share.partner];
  }
  ends_ = step_ends(position_, position_ + tokens, plan->step_tokens, step.checkpoints);
  saved_token_s_ = own.layer_s * shares_.back().layers.end;
  credit_s_ = plan->first_result_s + kCreditMaxS;
  std::string prefix(prefix_bytes, '\0');
  if (prefix_bytes > 0) {
    llama_state_seq_get_data(model_.context, reinterpret_cast<std::uint8_t*>(prefix.data()),
                             prefix.size(), step.sequence);
  }
  pipeline_->start(shares_, own.shape,
                   {.streams = streams,
                    .begin = position_,
                    .ends = ends_,
                    .tokens = {step.tokens + step.position, step.tokens + step.end}},
                   std::move(prefix));
}

/// Partners are dropped once the waits have cost more than their work has saved.
std::vector<std::string> Reading::wait_for_results(std::uint32_t tokens) {
  const auto began = Clock::now();
  credit_s_ += saved_token_s_ * tokens * mean_cost(tokens);
  std::vector<std::string> results = pipeline_->take_results(patience(credit_s_));
  credit_s_ = std::min(credit_s_ - to_seconds(Clock::now() - began), kCreditMaxS);
  return results;
}

ggml_status Reading::compute(const hooks::Step& batch, ggml_cgraph* graph, ggml_cplan* plan) {
  if (is_over_ || shares_.empty()) { return compute_alone(model_, batch, graph, plan); }
  const auto alone = [&](const char* why) {
    go_on_alone(why);
    return compute_what_counts(graph, plan);
  };
  const std::uint32_t tokens = ends_[steps_done_] - position_;
  const LayeredGraph layered(graph, plan);
  const std::optional<Shape> shape = layered.shape();
  if (std::cmp_not_equal(batch.tokens, tokens) || std::cmp_not_equal(batch.position, position_) ||
      !shape) {
    return alone("another request needs the engine");
  }
  const std::vector<std::string> results = wait_for_results(tokens);
  if (results.empty()) { return alone("a partner is gone or late"); }
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (!layered.is_result(shares_[i].layers, results[i])) { return alone("a result is invalid"); }
  }
  for (std::size_t i = 0; i < results.size(); ++i) { layered.store(shares_[i].layers, results[i]); }
  if (steps_done_ == 0) {
    const std::scoped_lock lock(helpers_mutex_);
    for (const Plan::Share& share : shares_) { helpers_.push_back(tickets_[share.partner]); }
  }
  const std::uint32_t position = std::exchange(position_, position_ + tokens);
  if (++steps_done_ == ends_.size()) { go_on_alone(nullptr); }
  const Layers last = shares_.back().layers;
  const auto began = Clock::now();
  const ggml_status status = layered.finish(last, results.back());
  model_.pace->note(model_.weights, Clock::now() - began, shape->count() - 1 - last.end, tokens,
                    position);
  return status;
}

std::vector<std::string> Reading::take_helpers() {
  const std::scoped_lock lock(helpers_mutex_);
  return std::exchange(helpers_, {});
}

double Reading::mean_cost(std::uint32_t tokens) const {
  return cost_at(model_.weights, position_ + (tokens / 2.0));
}

Duration Reading::patience(double seconds) const {
  return from_seconds(std::max(seconds, experience_.is_forced ? 10.0 : 0.0));
}

void Reading::go_on_alone(const char* why) {
  if (why != nullptr && !is_over_) {
    std::fprintf(stderr, "reading alone from token %u: %s\n", position_, why);
  }
  is_over_ = true;
  pipeline_.reset();
}

}  // namespace murmur::together
