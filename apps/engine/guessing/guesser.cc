#include "guesser.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "../checkpoints.h"
#include "../states/keeper.h"
#include "../states/store.h"
#include "base/time.h"
#include "engine_threads.h"
#include "platform/machine.h"

namespace murmur::guessing {
namespace {

constexpr std::uint32_t kGuesserContext = 4096;
constexpr std::uint32_t kReadAtOnce = 64;
constexpr std::uint32_t kSequences = 40;
constexpr std::uint32_t kRecurrentSequences = 12;  // each has a state of some 20 MB
constexpr std::size_t kChildren = 3;
static_assert(kSequences * kChildren <= kTreeMax);
constexpr double kReachMin = 0.02;
/// A writer takes a small model's likeliest token more often than that model would itself.
constexpr float kGuessTemperature = 0.8F;

Tokens parent_of(const Tokens& path) { return {path.begin(), path.end() - 1}; }

Tokens with_first_token(Tokens text, const llama_vocab* words) {
  const Token first = llama_vocab_bos(words);
  if (llama_vocab_get_add_bos(words) && !text.empty() && text[0] != first) {
    text.insert(text.begin(), first);
  }
  return text;
}

}  // namespace

std::unique_ptr<Guesser> Guesser::create(llama_model* model, std::int32_t threads,
                                         llama_context_params settings) {
  // The cache is smaller than the model, and the owner keeps some of the free memory.
  if (platform::free_memory_bytes().value_or(UINT64_MAX) < llama_model_size(model)) {
    return nullptr;
  }
  const bool is_recurrent = llama_model_is_recurrent(model) || llama_model_is_hybrid(model);
  settings.n_ctx = kGuesserContext;
  settings.n_batch = kReadAtOnce;
  settings.n_ubatch = std::min(settings.n_ubatch, kReadAtOnce);
  settings.n_seq_max = is_recurrent ? kRecurrentSequences : kSequences;
  settings.n_threads = settings.n_threads_batch = threads;
  settings.kv_unified = true;
  settings.op_offload = false;
  llama_context_ptr context(llama_init_from_model(model, settings));
  if (!context || llama_get_memory(context.get()) == nullptr) { return nullptr; }
  return std::make_unique<Guesser>(std::move(context));
}

Guesser::Guesser(llama_context_ptr context)
    : context_(std::move(context)),
      cache_(llama_get_memory(context_.get())),
      vocabulary_(llama_get_model(context_.get())),
      is_recurrent_(llama_n_seq_max(context_.get()) == kRecurrentSequences) {
  for (llama_seq_id it = 1; std::cmp_less(it, llama_n_seq_max(context_.get())); ++it) {
    unused_.push_back(it);
  }
}

void Guesser::start(std::span<const Piece> text) {
  pieces_ = static_cast<std::uint32_t>(text.size());
  constexpr std::size_t kOpeningTokens = 8;  // of an answer and its thoughts
  const Tokens tokens = vocabulary_.tokens_of(text);
  if (states::Store* const store = states::store()) { change_state(*store, tokens); }
  begin_with(continuation(text_, tokens));
  question_end_ = std::max(text_.size(), kOpeningTokens) - kOpeningTokens;
}

Tokens Guesser::continuation(const Tokens& read, const Tokens& window) const {
  const bool skips_first = !read.empty() && llama_vocab_get_add_bos(vocabulary_.words());
  const auto start = start_in_window(std::span(read).subspan(skips_first ? 1 : 0), window);
  return with_first_token({window.begin() + start, window.end()}, vocabulary_.words());
}

void Guesser::change_state(states::Store& store, const Tokens& window) {
  static const states::Label kLabel{.is_background = true, .is_guessers = true};
  forget_guesses();
  states::Summary held{
      .tokens = Tokens(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(read_)),
      .question_end = question_end_,
      .label = kLabel,
      .bytes = llama_state_seq_get_size(context_.get(), root_),
      .used_at_s = states::unix_time_s()};
  if (is_recurrent_) { held.checkpoints.emplace(); }
  for (const auto& [tokens, it] : checkpoints_) {
    if (held.checkpoints) { held.checkpoints->push_back(tokens); }
    held.bytes += it.size();
  }
  states::Summary next{.tokens = continuation(text_, window), .label = kLabel};
  std::size_t most = held.usable_for(next) + states::kSlackTokens;
  states::Id best = 0;
  const bool saves = store.with_catalogue([&](const states::Catalogue& catalogue) {
    for (const auto& [id, it] : catalogue.entries()) {
      if (!it.label.is_guessers) { continue; }
      const auto usable =
          it.usable_for({.tokens = continuation(it.tokens, window), .label = kLabel});
      best = usable > most ? id : best;
      most = std::max(most, usable);
    }
    return catalogue.is_worth_saving(held, next);
  });
  const states::StatePtr better = store.load(best);
  if (saves) {
    const auto state = std::make_shared<states::State>();
    state->prompt.tokens = server_tokens(held.tokens, false);
    for (const auto& [tokens, it] : checkpoints_) {
      state->prompt.checkpoints.emplace_back(it).n_tokens = static_cast<std::int64_t>(tokens);
    }
    state->bytes.resize(llama_state_seq_get_size(context_.get(), root_));
    llama_state_seq_get_data(context_.get(), state->bytes.data(), state->bytes.size(), root_);
    store.add(std::move(held), state);
  }
  if (!better) { return; }
  forget();
  if (llama_state_seq_set_data(context_.get(), better->bytes.data(), better->bytes.size(), root_) >
      0) {
    text_ = better->prompt.tokens.get_text_tokens();
    read_ = text_.size();
    for (const auto& it : better->prompt.checkpoints) {
      checkpoints_[static_cast<std::size_t>(it.n_tokens)] = it;
    }
    std::fprintf(stderr, "guessing: has loaded the state of %zu tokens\n", read_);
  }
}

void Guesser::forget() {
  forget_guesses();
  llama_memory_seq_rm(cache_, root_, -1, -1);
  text_.clear();
  checkpoints_.clear();
  read_ = 0;
}

void Guesser::begin_with(Tokens text) {
  text = with_first_token(std::move(text), vocabulary_.words());
  forget_guesses();
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(text, text_).in1 - text.begin());
  text_ = std::move(text);
  read_ = std::min({read_, same, text_.size() - 1});
  checkpoints_.erase(checkpoints_.upper_bound(read_), checkpoints_.end());
  if (llama_memory_seq_rm(cache_, root_, static_cast<llama_pos>(read_), -1)) { return; }
  const auto last = checkpoints_.rbegin();
  const bool is_restored =
      !checkpoints_.empty() &&
      last->second.load_tgt(context_.get(), root_, LLAMA_STATE_SEQ_FLAGS_PARTIAL_ONLY);
  read_ = is_restored ? last->first : 0;
  llama_memory_seq_rm(cache_, root_, static_cast<llama_pos>(read_), -1);
}

void Guesser::keep_checkpoint() {
  std::vector<std::int64_t> positions;
  for (const auto& it : checkpoints_) { positions.push_back(static_cast<std::int64_t>(it.first)); }
  const std::int64_t last = positions.empty() ? 0 : positions.back();
  const std::int64_t here = positions.emplace_back(read_);
  if (here == last || (read_ != question_end_ && !checkpoints::is_regular(last, here))) { return; }
  if (const auto surplus = checkpoints::surplus(positions, {}, 1, SIZE_MAX)) {
    checkpoints_.erase(static_cast<std::size_t>(positions[*surplus]));
  }
  checkpoints_[read_].update_tgt(context_.get(), root_, LLAMA_STATE_SEQ_FLAGS_PARTIAL_ONLY);
}

void Guesser::confirm(std::span<const Piece> text) {
  const Tokens tokens = vocabulary_.tokens_of(text);
  text_.insert(text_.end(), tokens.begin(), tokens.end());
  pieces_ += static_cast<std::uint32_t>(text.size());
}

void Guesser::release(llama_seq_id sequence) {
  if (sequence < 0) { return; }
  llama_memory_seq_rm(cache_, sequence, -1, -1);
  unused_.push_back(sequence);
}

void Guesser::forget_guesses() {
  for (const auto& [path, node] : std::exchange(nodes_, {})) { release(node.sequence); }
}

/// Moves the root along the guesses that were right, and drops the others.
void Guesser::descend() {
  for (; is_behind(); ++read_) {
    const auto right = nodes_.find({text_[read_]});
    if (right == nodes_.end() || right->second.sequence < 0) { return forget_guesses(); }
    release(std::exchange(root_, right->second.sequence));
    nodes_.erase(right);
    for (const auto& [path, node] : std::exchange(nodes_, {})) {
      if (path[0] == text_[read_]) {
        nodes_[{path.begin() + 1, path.end()}] = node;
      } else {
        release(node.sequence);
      }
    }
  }
}

bool Guesser::step(std::size_t lanes, const std::function<bool()>& go_on) {
  if (text_.size() + kSequences >= kGuesserContext) {
    begin_with({text_.end() - (kGuesserContext / 8), text_.end()});
  }
  descend();
  if (is_recurrent_) { keep_checkpoint(); }
  return is_behind() ? read_on(go_on) : extend(best_leaves(lanes), go_on);
}

bool Guesser::read_on(const std::function<bool()>& go_on) {
  std::vector<Input> inputs;
  for (std::size_t at = read_; at < std::min(text_.size(), read_ + kReadAtOnce); ++at) {
    inputs.push_back({text_[at], at, root_});
    if (is_recurrent_ && (at + 1 == question_end_ || (at + 1) % checkpoints::kSpacing == 0)) {
      break;
    }
  }
  if (!decode(inputs, 1, go_on)) {
    begin_with(text_);  // takes the unfinished step out of the cache
    return false;
  }
  read_ += inputs.size();
  add_children({}, inputs.size() - 1);
  return true;
}

std::vector<Tokens> Guesser::best_leaves(std::size_t lanes) const {
  std::multimap<double, Tokens, std::greater<>> by_reach;
  std::vector<double> by_depth(kLineMax + 1, 1);
  for (const auto& [path, node] : nodes_) {
    const double reach = by_depth[path.size()] = by_depth[path.size() - 1] * node.chance;
    if (node.sequence < 0 && reach >= kReachMin && path.size() < kLineMax) {
      by_reach.emplace(reach, path);
    }
  }
  std::vector<Tokens> leaves;
  std::vector<double> worth;  // against the best one
  for (const auto& [reach, path] : by_reach) {
    if (leaves.size() == std::min(lanes, unused_.size())) { break; }
    if (!leaves.empty()) { worth.push_back(reach / by_reach.begin()->first); }
    leaves.push_back(path);
  }
  leaves.resize(std::min(leaves.size(), 1 + costs_.choose(worth).count));
  return leaves;
}

bool Guesser::extend(const std::vector<Tokens>& leaves, const std::function<bool()>& go_on) {
  if (leaves.empty()) { return false; }
  // llama.cpp computes recurrent sequences together only if their numbers follow each other.
  std::ranges::sort(unused_, std::greater<>());
  std::vector<Input> inputs;
  for (const Tokens& path : leaves) {
    const llama_seq_id parent = path.size() == 1 ? root_ : nodes_.at(parent_of(path)).sequence;
    llama_memory_seq_cp(cache_, parent, unused_.back(), -1, -1);
    inputs.push_back({path.back(), read_ + path.size() - 1, unused_.back()});
    unused_.pop_back();
  }
  const auto may_be_right = [this](const Tokens& path) {
    const auto written = std::span(text_).subspan(read_);
    const auto [ours, theirs] = std::ranges::mismatch(path, written);
    return ours == path.end() || theirs == written.end();
  };
  const bool is_done = decode(inputs, inputs.size(),
                              [&] { return go_on() && std::ranges::any_of(leaves, may_be_right); });
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    if (is_done) {
      nodes_.at(leaves[i]).sequence = inputs[i].sequence;
      add_children(leaves[i], i);
    } else {
      release(inputs[i].sequence);
    }
  }
  return is_done || is_behind();
}

bool Guesser::decode(std::span<Input> inputs, std::size_t outputs, std::function<bool()> go_on) {
  const auto began = std::chrono::steady_clock::now();
  llama_batch batch = llama_batch_init(kReadAtOnce, 0, 1);
  batch.n_tokens = static_cast<std::int32_t>(inputs.size());
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    batch.token[i] = inputs[i].token;
    batch.pos[i] = static_cast<llama_pos>(inputs[i].position);
    batch.n_seq_id[i] = 1;
    batch.seq_id[i][0] = inputs[i].sequence;
    batch.logits[i] = static_cast<std::int8_t>(i + outputs >= inputs.size());
  }
  // Such a step has not moved every recurrent state to its new place, so those never end early.
  bool is_whole = true;
  const OwnGraphs own([&](ggml_cgraph* graph, ggml_cplan* plan) {
    if (!is_recurrent_) {
      plan->abort_callback = [](void* it) { return !(*static_cast<decltype(go_on)*>(it))(); };
      plan->abort_callback_data = &go_on;
    }
    is_whole = is_whole && compute_on_free_cores(graph, plan) == GGML_STATUS_SUCCESS;
    return GGML_STATUS_SUCCESS;  // llama.cpp would log an error
  });
  const bool is_done = llama_decode(context_.get(), batch) == 0 && is_whole;
  llama_batch_free(batch);
  if (is_done && inputs.size() <= kLineMax) {
    costs_.note(inputs.size(), to_seconds(std::chrono::steady_clock::now() - began));
  }
  return is_done;
}

std::vector<Guess> likeliest_tokens(llama_context* context, std::int32_t row) {
  constexpr float kNegligible = 7;
  const llama_vocab* const words = llama_model_get_vocab(llama_get_model(context));
  const std::span logits(llama_get_logits_ith(context, row),
                         static_cast<std::size_t>(llama_vocab_n_tokens(words)));
  const float highest = std::ranges::max(logits);
  std::vector<std::pair<float, Token>> likely;
  float sum = 0;
  for (Token token = 0; const float logit : logits) {
    if (logit > highest - kNegligible) {
      sum += likely.emplace_back(std::exp((logit - highest) / kGuessTemperature), token).first;
    }
    ++token;
  }
  const auto best = std::span(likely).first(std::min(likely.size(), kChildren));
  std::ranges::partial_sort(likely, likely.begin() + std::ssize(best), std::greater<>());
  std::vector<Guess> guesses;
  for (const auto& [weight, token] : best) {
    const auto chance = static_cast<double>(weight / sum);
    if ((token == best[0].second || chance >= kReachMin) && !llama_vocab_is_eog(words, token)) {
      guesses.push_back({{token, {}}, chance});
    }
  }
  return guesses;
}

void Guesser::add_children(const Tokens& path, std::size_t input) {
  for (const Guess& guess : likeliest_tokens(context_.get(), static_cast<std::int32_t>(input))) {
    Tokens child = path;
    child.push_back(guess.piece.token);
    nodes_[child] = {guess.chance};
  }
}

Tree Guesser::tree() {
  descend();
  Tree tree{pieces_, {}};
  std::vector<std::size_t> by_depth(kLineMax + 1, 0);
  for (const auto& [path, node] : nodes_) {
    tree.guesses.push_back(
        {vocabulary_.piece_of(path.back()), node.chance, by_depth[path.size() - 1]});
    by_depth[path.size()] = tree.guesses.size();
  }
  return tree;
}

}  // namespace murmur::guessing
