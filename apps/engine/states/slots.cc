#include "slots.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "../checkpoints.h"
#include "base/hash.h"
#include "engine/gguf_shape.h"
#include "platform/machine.h"

namespace murmur::states {

using SteadyClock = std::chrono::steady_clock;

namespace {

bool is_same(const Summary& one, const Summary& other) {
  return one.tokens == other.tokens && may_match(one.label.custody, other.label.custody);
}

}  // namespace

Tokens tokens_of(const server_tokens& prompt) {
  Tokens tokens;
  while (tokens.size() < prompt.size()) {
    if (const llama_token token = prompt[tokens.size()]; token != LLAMA_TOKEN_NULL) {
      tokens.push_back(token);
      continue;
    }
    const mtmd_input_chunk* const picture = prompt.find_chunk(tokens.size()).get();
    TraceHash hash;
    hash.add(mtmd_input_chunk_get_id(picture));
    tokens.insert(tokens.end(), mtmd_input_chunk_get_n_tokens(picture),
                  -1 - static_cast<std::int32_t>(hash.value() >> 34U));
  }
  return tokens;
}

Slots::Slots(Setup setup)
    : setup_(std::move(setup)),
      store_(setup_.memory_bytes, setup_.place, setup_.identity),
      erasures_(engine::recent_erasures(setup_.place.folder)) {
  if (setup_.is_forced) {
    store_.with_catalogue([](Catalogue& it) { it.speeds.token_s = 1; });
  }
}

void Slots::change(hooks::Slot slot, Summary request, StatePtr fetched) {
  const std::scoped_lock lock(mutex_);
  const Summary held = refresh(slot);
  store_.with_catalogue([&](Catalogue& it) { it.link_to_earlier(request, held); });
  const std::size_t present = held.usable_for(request);
  const bool is_longer = fetched && fetched->prompt.tokens.size() > present;
  const StatePtr better = is_longer ? std::move(fetched) : store_.take_for(request, present);
  save(slot, held, request);
  if (better) { restore(slot, *better); }
  if (request.tokens.empty() || (!better && !may_serve(slot.sequence, request.label))) {
    clear(slot);
  }
  contents_[slot.sequence] = {std::move(request), true};
  has_changed_ = true;
}

bool Slots::may_serve(int slot, const Label& request) {
  const std::scoped_lock lock(mutex_);
  return may_match(contents_[slot].summary.label.custody, request.custody);
}

Summary Slots::refresh(hooks::Slot slot) {
  Content& content = contents_[slot.sequence];
  content.is_busy = false;
  if (std::exchange(content.is_erased, false)) { clear(slot); }
  Summary& it = content.summary;
  it.tokens = tokens_of(slot.prompt->tokens);
  it.bytes = it.tokens.empty() ? 0 : llama_state_seq_get_size(model().context, slot.sequence);
  if (!setup_.has_checkpoints) { return it; }
  // Beyond the usual few, checkpoints stay only while the state takes a third of the memory.
  std::vector<std::int64_t> kept;
  for (const auto& checkpoint : slot.prompt->checkpoints) { kept.push_back(checkpoint.n_tokens); }
  const std::size_t each = kept.empty() ? 0 : slot.prompt->checkpoints.back().size();
  while (kept.size() > engine::kCheckpoints &&
         it.bytes + (kept.size() * each) > setup_.memory_bytes / 3) {
    const auto surplus =
        checkpoints::surplus(kept, setup_.likely_changes(slot.sequence), engine::kCheckpoints, 0);
    kept.erase(kept.begin() + static_cast<std::ptrdiff_t>(surplus.value_or(0)));
  }
  it.checkpoints.emplace(kept.begin(), kept.end());
  it.bytes += kept.size() * each;
  return it;
}

void Slots::save(hooks::Slot slot, Summary summary, const Summary& next) {
  if (!store_.with_catalogue([&](Catalogue& it) { return it.is_worth_saving(summary, next); })) {
    return;
  }
  if (StatePtr state = copy_of(slot, summary)) { store_.add(std::move(summary), std::move(state)); }
}

StatePtr Slots::copy_of(hooks::Slot slot, const Summary& summary) {
  if (summary.bytes > platform::free_memory_bytes().value_or(UINT64_MAX) / 4 * 3) {
    return nullptr;
  }
  const auto began = SteadyClock::now();
  const auto state = std::make_shared<State>();
  state->prompt.tokens = slot.prompt->tokens.clone();
  for (const common_prompt_checkpoint& it : slot.prompt->checkpoints) {
    if (summary.checkpoints && std::ranges::count(*summary.checkpoints, it.n_tokens) > 0) {
      state->prompt.checkpoints.emplace_back(it).id_task = -1;  // so a bad one is no fatal error
    }
  }
  std::vector<std::uint8_t>& bytes = state->bytes;
  bytes.resize(llama_state_seq_get_size(model().context, slot.sequence));
  if (llama_state_seq_get_data(model().context, bytes.data(), bytes.size(), slot.sequence) == 0) {
    return nullptr;
  }
  store_.with_catalogue([&](Catalogue& it) {
    note_speed(it.speeds.slot_bytes_per_s, summary.bytes, SteadyClock::now() - began);
  });
  return state;
}

void Slots::restore(hooks::Slot slot, const State& state) {
  clear(slot);
  const server_tokens& tokens = state.prompt.tokens;
  const std::size_t taken = llama_state_seq_set_data(model().context, state.bytes.data(),
                                                     state.bytes.size(), slot.sequence);
  const llama_pos last = llama_memory_seq_pos_max(llama_get_memory(model().context), slot.sequence);
  const bool has_pictures = tokens.get_text_tokens().size() < tokens.size();
  if (taken != state.bytes.size() || last < 0 || (!has_pictures && last + 1 != tokens.pos_next())) {
    std::fputs("states: one does not fit this engine\n", stderr);
    return clear(slot);
  }
  const bool sees = slot.prompt->tokens.has_mtmd;
  *slot.prompt = state.prompt.clone();
  slot.prompt->tokens.has_mtmd = sees;
}

void Slots::clear(hooks::Slot slot) const {
  llama_memory_seq_rm(llama_get_memory(model().context), slot.sequence, -1, -1);
  slot.prompt->clear();
}

void Slots::see(const std::vector<hooks::Slot>& slots) {
  if (!setup_.is_forced) { note_pace(slots); }
  const std::scoped_lock lock(mutex_);
  for (const hooks::Slot& slot : slots) {
    const Content& it = contents_[slot.sequence];
    if (slot.task == nullptr && (it.is_busy || it.is_erased)) { std::ignore = refresh(slot); }
  }
  for (Errand& errand : std::exchange(errands_, {})) { errand(slots); }
}

void Slots::note_pace(const std::vector<hooks::Slot>& slots) {
  constexpr std::size_t kPromptStepMin = 32;
  std::size_t tokens = 0;
  for (const hooks::Slot& it : slots) { tokens += it.prompt->tokens.size(); }
  const auto now = SteadyClock::now();
  if (seen_at_ && !has_changed_ && tokens >= tokens_seen_ + kPromptStepMin) {
    const double token_s = to_seconds(now - *seen_at_) / static_cast<double>(tokens - tokens_seen_);
    store_.with_catalogue(
        [&](Catalogue& it) { it.speeds.token_s = (it.speeds.token_s + token_s) / 2; });
  }
  tokens_seen_ = tokens;
  // The next step cuts a changed slot back, so its count of tokens would mislead.
  seen_at_ = std::exchange(has_changed_, false) ? std::nullopt : std::optional(now);
}

double Slots::token_s() {
  return store_.with_catalogue([](Catalogue& it) { return it.speeds.token_s; });
}

std::vector<Holding> Slots::holdings() {
  const std::scoped_lock lock(mutex_);
  std::vector<Holding> all;
  for (const auto& [slot, it] : contents_) {
    if (!it.is_erased) { all.push_back({it.summary, 0, slot, it.is_busy}); }
  }
  store_.with_catalogue([&](Catalogue& catalogue) {
    for (const auto& [id, it] : catalogue.entries()) { all.push_back({it, id}); }
  });
  return all;
}

std::size_t Slots::present_for(const Summary& request) {
  std::size_t most = 0;
  for (const Holding& it : holdings()) { most = std::max(most, it.summary.usable_for(request)); }
  return most;
}

StatePtr Slots::state_of(const Holding& holding) {
  if (holding.id != 0) { return store_.load(holding.id); }
  StatePtr state = run_in_server(Errand([this, holding](const std::vector<hooks::Slot>& slots) {
    const hooks::Slot slot = slots.at(static_cast<std::size_t>(holding.slot));
    if (slot.task != nullptr) { return StatePtr(); }
    const Summary now = refresh(slot);
    return is_same(now, holding.summary) ? copy_of(slot, now) : nullptr;
  }));
  if (state) { return state; }
  for (const Holding& it : holdings()) {  // another request may just have taken the slot
    if (it.id != 0 && is_same(it.summary, holding.summary)) { return store_.load(it.id); }
  }
  return nullptr;
}

void Slots::save_all() {
  follow_erasures();
  if (!store_.may_write({.custody = {.asker = prompt::Asker::Own}})) { return; }
  run_in_server(Errand([this](const std::vector<hooks::Slot>& slots) {
    for (const hooks::Slot& slot : slots) {
      const Summary it = refresh(slot);
      if (store_.may_write(it.label)) { save(slot, it, {}); }
    }
    return StatePtr();
  }));
  store_.write_all();
  follow_erasures();
}

bool Slots::follow_erasures() {
  const std::scoped_lock lock(mutex_);
  bool has_erased = false;
  const auto followed = std::exchange(erasures_, engine::recent_erasures(setup_.place.folder));
  for (const auto& [name, erasure] : erasures_) {
    if (followed.contains(name)) { continue; }
    store_.erase(erasure);
    for (auto& [slot, it] : contents_) {
      it.is_erased = it.is_erased || is_erased_by(erasure, it.summary.label);
    }
    has_erased = true;
  }
  if (has_erased && wake_) { wake_(); }
  return has_erased;
}

StatePtr Slots::run_in_server(Errand errand) {
  std::future<StatePtr> done = errand.get_future();
  {
    const std::scoped_lock lock(mutex_);
    if (!wake_) { return nullptr; }
    errands_.push_back(std::move(errand));
    wake_();
  }
  return done.wait_for(std::chrono::seconds(50)) == std::future_status::ready ? done.get()
                                                                              : nullptr;
}

}  // namespace murmur::states
