#include "writing.h"

#include <ggml-cpu.h>

#include <algorithm>
#include <cstdio>
#include <numeric>
#include <utility>

namespace murmur::guessing {
namespace {

constexpr auto kCallAgainAfter = std::chrono::seconds(3);
constexpr auto kUselessFor = std::chrono::minutes(1);
// A member's share of steps with a right guess: at first, to need no other guesser, and to be kept.
constexpr double kFirstShare = 0.5;
constexpr double kGoodShare = 0.2;
constexpr double kShareMin = 0.02;
/// The small model may waste this part of the time, to see whether it has become useful.
constexpr double kTrialShare = 0.015;
constexpr double kCreditMax = 32;
constexpr double kLossMax = 4;  // steps, within one answer
// The tokens that a guesser sees of a long text, at least. The writer waits for its own small
// model.
constexpr std::size_t kMemberWindow = 2048;
constexpr std::size_t kOwnWindow = 192;

/// The beginning moves in strides, so that a guesser's cache serves a chat's next turn.
std::span<const Token> end_of(std::span<const Token> text, std::size_t window) {
  const std::size_t stride = window / 2;
  return text.subspan((std::max(text.size(), window) - window) / stride * stride);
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

bool has_experts(const llama_model* model) {
  std::array<char, 64> text{};
  llama_model_meta_val_str(model, "general.architecture", text.data(), text.size());
  const std::string key = std::string(text.data()) + ".expert_count";
  return llama_model_meta_val_str(model, key.c_str(), text.data(), text.size()) > 0 &&
         text[0] != '0';
}

}  // namespace

Exactness exactness_of(llama_context* context) {
  if (ggml_cpu_has_avx2() == 0 || has_gpu()) { return {}; }
  // ggml has other kernels from two, four and eight tokens.
  const std::size_t most = llama_n_rs_seq(context) > 0 ? llama_n_rs_seq(context) + 1 : 8;
  const std::vector<float> at_once = logits_after(context, {most});
  const bool is_exact = !at_once.empty() && at_once == logits_after(context, {most - 1, 1});
  llama_memory_clear(llama_get_memory(context), false);
  if (!is_exact) { return {}; }
  // The probe may not give one expert eight tokens. Beyond a sliding window, the order of the
  // cache's cells depends on the guesses.
  const llama_model* const model = llama_get_model(context);
  const auto window = static_cast<std::size_t>(llama_model_n_swa(model));
  return {has_experts(model) ? 6 : kLineMax, window > 0 ? window : SIZE_MAX};
}

Writing::Writing(Workshop& shop, std::string place, std::vector<std::string> tickets)
    : shop_(shop),
      vocabulary_(shop.model),
      place_(std::move(place)),
      tickets_(std::move(tickets)) {}

void Writing::call_member(std::span<const Token> text) {
  if (call_ || Clock::now() < next_call_at_) { return; }
  const auto useful = std::ranges::find_if(tickets_, [this](const std::string& it) {
    return shop_.members[it].useless_until <= Clock::now();
  });
  if (useful == tickets_.end()) { return; }
  std::ranges::rotate(tickets_, useful);
  call_.emplace(place_, tickets_[0]).tell(vocabulary_.pieces_of(end_of(text, kMemberWindow)));
  told_member_ = text.size();
  next_call_at_ = Clock::now() + kCallAgainAfter;
  member_share_ = kFirstShare;
}

void Writing::learn(std::span<const Token> text) {
  if (tokens_ == 0 || text.size() <= tokens_) {  // or the server has shifted its context
    prompt_tokens_ = text.size();
    told_small_model_ = 0;
    return;
  }
  const std::span<const Token> written = text.subspan(tokens_);
  if (stepped_at_) { shop_.costs.note(1 + checked_, to_seconds(Clock::now() - *stepped_at_)); }
  for (const Offer& it : offers_) {
    if (it.rates != nullptr) { it.rates->note(it.line, written); }
  }
  if (call_ && taken_ != SmallModel && (taken_ == Member || written.size() == 1)) {
    const Line& line = offers_[Member].line;
    const bool was_right = !line.empty() && line[0].piece.token == written[0];
    // One that is still reading has more time.
    member_share_ += (call_->has_answered() ? 0.06 : 0.01) * ((was_right ? 1 : 0) - member_share_);
  }
  shop_.credit = std::min(shop_.credit + kTrialShare, kCreditMax);
}

void Writing::offer(Source source, Line line, HitRates& rates, std::size_t most) {
  // The end of an answer must not reach the cache.
  line.erase(std::ranges::find_if(line,
                                  [this](const Guess& it) {
                                    return llama_vocab_is_eog(vocabulary_.words(), it.piece.token);
                                  }),
             line.end());
  std::vector<double> reach = rates.reach_of(line);
  // ggml's own kernels take less time for four tokens than for two or three.
  if (shop_.exact.guesses == 0 && !reach.empty()) {
    reach.resize(std::max<std::size_t>(reach.size(), 3));
  }
  reach.resize(std::min(reach.size(), most));
  const bool takes_all = shop_.is_forced && !reach.empty();
  offers_.at(source) = {std::move(line), &rates,
                        takes_all ? StepCosts::Choice{reach.size(), 2.0 + static_cast<int>(source)}
                                  : shop_.costs.choose(reach)};
  if (offers_.at(source).choice.gain > offers_.at(taken_).choice.gain) { taken_ = source; }
}

void Writing::ask_member(const hooks::WritingStep& step) {
  const bool is_useless = member_share_ < kShareMin && !shop_.is_forced;
  if (call_ && (is_useless || call_->is_over() || step.text.size() < told_member_)) {
    std::fprintf(stderr, "guessing: a member is %s\n", is_useless ? "of no use" : "gone or busy");
    if (is_useless) { shop_.members[tickets_[0]].useless_until = Clock::now() + kUselessFor; }
    call_.reset();
    std::ranges::rotate(tickets_, tickets_.begin() + 1);
  }
  call_member(step.text);
  if (!call_) { return; }
  call_->tell(vocabulary_.pieces_of(
      std::span(step.text).subspan(std::exchange(told_member_, step.text.size()))));
  const Line line = call_->line(std::chrono::seconds(shop_.is_forced ? 10 : 0));
  offer(Member, vocabulary_.adopted(line), shop_.members[tickets_[0]].rates, step.most);
}

bool Writing::needs_small_model(const hooks::WritingStep& step) {
  constexpr double kUsualGain = 1.3;
  constexpr std::size_t kReadPerWritten = 12;  // so a short answer does not wait for the reading
  if (!shop_.small_model || step.most == 0) { return false; }
  const bool may_try = told_small_model_ > 0 ? small_model_gain_ > -kLossMax : shop_.credit > 0;
  const std::size_t unread = end_of(step.text, kOwnWindow).size();
  return shop_.is_forced ||
         (may_try && shop_.costs.seconds(1) > 0 && offers_.at(taken_).choice.gain < kUsualGain &&
          (!call_ || !call_->has_answered() || member_share_ < kGoodShare) &&
          unread <= kReadPerWritten * (step.text.size() - prompt_tokens_));
}

void Writing::ask_small_model(const hooks::WritingStep& step) {
  constexpr double kNextChance = 0.7;  // of a guess that is not yet made
  const std::unique_lock lock(shop_.guesser_mutex, std::try_to_lock);
  if (!lock || !shop_.guesser) { return; }
  const Clock::time_point began = Clock::now();
  Guesser& guesser = *shop_.guesser;
  const std::size_t told = std::exchange(told_small_model_, step.text.size());
  if (std::exchange(shop_.guesser_task, step.task) != step.task || told == 0 ||
      told + kOwnWindow < step.text.size()) {
    guesser.start(vocabulary_.pieces_of(end_of(step.text, kOwnWindow)));
  } else {
    guesser.confirm(vocabulary_.pieces_of(std::span(step.text).subspan(told)));
  }
  const StepCosts& costs = shop_.costs;
  const double token_s = std::max(costs.seconds(1), 1e-6);
  Line line;
  while (guesser.step(1, [] { return true; })) {
    if (guesser.is_behind()) { continue; }
    line = vocabulary_.adopted(line_after(guesser.tree(), ""));
    if (line.empty() || line.size() >= step.most) { break; }
    const double more_s = guesser.costs().seconds(1) + costs.seconds(line.size() + 2) -
                          costs.seconds(line.size() + 1);
    if (shop_.of_small_model.reach_of(line).back() * kNextChance * token_s < more_s) { break; }
  }
  offer(SmallModel, std::move(line), shop_.of_small_model, step.most);
  const std::size_t checked = taken_ == SmallModel ? offers_[SmallModel].choice.count : 0;
  const double spent =
      ((to_seconds(Clock::now() - began) + costs.seconds(1 + checked)) / token_s) - 1;
  if (told > 0) { small_model_gain_ -= spent; }
  shop_.credit -= std::min(spent, kCreditMax);
}

Tokens Writing::guess(hooks::WritingStep step) {
  step.most = std::min(step.most, step.is_repeatable ? shop_.exact.guesses : kLineMax);
  learn(step.text);
  tokens_ = step.text.size();
  offers_ = {};
  taken_ = OwnText;
  checked_ = 0;
  stepped_at_.reset();
  if (!step.is_alone || (step.is_repeatable && tokens_ >= shop_.exact.tokens)) {
    call_.reset();
    return {};
  }
  ask_member(step);
  offer(OwnText, line_from_text(step.text), shop_.of_text, step.most);
  if (needs_small_model(step)) { ask_small_model(step); }
  const Offer& best = offers_.at(taken_);
  Tokens guesses;
  for (; checked_ < best.choice.count; ++checked_) {
    guesses.push_back(best.line[std::min(checked_, best.line.size() - 1)].piece.token);
  }
  stepped_at_ = Clock::now();
  return guesses;
}

void Writing::note_hits(std::size_t hits) {
  if (taken_ == SmallModel) {
    shop_.credit += static_cast<double>(hits);
    small_model_gain_ += static_cast<double>(hits);
  }
  if (taken_ != Member || hits == 0) { return; }
  const std::scoped_lock lock(helpers_mutex_);
  helpers_[tickets_[0]] += hits;
}

std::map<std::string, std::size_t> Writing::helpers() {
  const std::scoped_lock lock(helpers_mutex_);
  return helpers_;
}

}  // namespace murmur::guessing
