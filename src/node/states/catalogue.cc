#include "node/states/catalogue.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace murmur::states {
namespace {

bool may_serve(const Label& state, const Label& request) {
  return state.is_guessers == request.is_guessers && may_match(state.custody, request.custody);
}

/// Returns the tokens that `heir` shares with `state`. None count if it might be dropped sooner.
std::size_t inherited(const Summary& state, const Summary& heir) {
  const bool is_fit = may_serve(heir.label, state.label) &&
                      (state.label.is_background || !heir.label.is_background);
  return is_fit ? same_tokens(state.tokens, heir.tokens) : 0;
}

bool is_continued(const Summary& state, const Summary& by) {
  return inherited(state, by) >= std::max<std::size_t>(state.question_end, 1);
}

}  // namespace

std::size_t same_tokens(std::span<const std::int32_t> one, std::span<const std::int32_t> other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

std::size_t Summary::usable(std::size_t same) const {
  if (!checkpoints || same == tokens.size()) { return same; }
  const auto after = std::ranges::upper_bound(*checkpoints, same);
  return after == checkpoints->begin() ? 0 : *std::prev(after);
}

std::size_t Summary::usable_for(const Summary& request) const {
  if (request.tokens.empty() || !may_serve(label, request.label)) { return 0; }
  return usable(std::min(same_tokens(tokens, request.tokens), request.tokens.size() - 1));
}

double Catalogue::copy_s(std::uint64_t bytes, bool with_disk) const {
  return static_cast<double>(bytes) *
         ((1 / speeds.slot_bytes_per_s) + (with_disk ? 1 / speeds.disk_bytes_per_s : 0));
}

bool Catalogue::beats_reading(double seconds, std::size_t tokens) const {
  constexpr double kUnnoticedS = 0.05;  // below this, the speeds are noise
  constexpr double kSilenceMaxS = 50;   // the node would take the engine for stuck
  return tokens > kSlackTokens && seconds < std::clamp(static_cast<double>(tokens) * speeds.token_s,
                                                       kUnnoticedS, kSilenceMaxS);
}

std::size_t Catalogue::tokens_in_others(const Summary& state) const {
  std::size_t most = 0;
  for (const auto& [id, it] : entries_) {
    if (&it != &state) { most = std::max(most, it.usable(inherited(state, it))); }
  }
  return most;
}

bool Catalogue::is_worth_saving(const Summary& slot, const Summary& next) const {
  std::uint64_t room = memory_bytes_;
  for (const auto& [id, it] : entries_) {
    if (slot.label.is_background && !it.label.is_background && !it.is_on_disk) { room -= it.bytes; }
  }
  const bool needs_disk = slot.bytes > room;
  if (is_continued(slot, next) || (needs_disk && (!has_disk_ || slot.label.is_background))) {
    return false;
  }
  const std::size_t overwritten = slot.tokens.size() - inherited(slot, next);
  const std::size_t lost = std::min(overwritten, slot.tokens.size() - tokens_in_others(slot));
  // The lines of a batch share their instructions, and none of them comes back.
  const bool is_one_of_many = slot.label.is_background && lost <= slot.tokens.size() / 2;
  // Its chat would have to load an earlier state too, so loading counts against all that it spares.
  return !is_one_of_many && beats_reading(copy_s(slot.bytes, false), lost) &&
         beats_reading(copy_s(slot.bytes, needs_disk), overwritten);
}

std::optional<Id> Catalogue::best_for(const Summary& request, std::size_t present) const {
  std::optional<Id> best;
  double best_gain_s = 0;
  for (const auto& [id, it] : entries_) {
    const std::size_t spared = std::max(it.usable_for(request), present) - present;
    const double load_s = copy_s(it.bytes, it.is_on_disk);
    const double gain_s = (static_cast<double>(spared) * speeds.token_s) - load_s;
    if (beats_reading(load_s, spared) && (!best || gain_s > best_gain_s)) {
      best = id;
      best_gain_s = gain_s;
    }
  }
  return best;
}

void Catalogue::link_to_earlier(Summary& request, const Summary& slot) const {
  const auto inherit = [&](const Summary& it) {
    if (!is_continued(it, request)) { return; }
    request.label.custody.sources.add(it.label.custody.sources);
    request.has_returned = true;
  };
  inherit(slot);
  for (const auto& [id, it] : entries_) { inherit(it); }
}

Catalogue::Orders Catalogue::use(Id id, const Summary& request) {
  const Entry& entry = entries_.at(id);
  if (entry.is_on_disk || !is_continued(entry, request)) { return {}; }
  entries_.erase(id);
  return {.to_write = {}, .to_delete = {id}};
}

Id Catalogue::delete_earlier_turns(const Summary& state, bool on_disk, Orders& orders) {
  std::pair<std::size_t, Id> longest;
  std::erase_if(entries_, [&](const auto& entry) {
    const Entry& it = entry.second;
    const bool is_earlier =
        &it != &state && it.is_on_disk == on_disk && it.used_at_s <= state.used_at_s &&
        (it.tokens.size() <= state.usable(inherited(it, state)) || is_continued(it, state));
    if (is_earlier) {
      std::erase(orders.to_write, entry.first);
      orders.to_delete.push_back(entry.first);
      longest = std::max(longest, {it.tokens.size(), entry.first});
    }
    return is_earlier;
  });
  return longest.second;
}

Catalogue::Orders Catalogue::add(Id id, Summary state) {
  Orders orders;
  delete_earlier_turns(state, false, orders);
  const bool fits = state.bytes <= memory_bytes_;
  entries_[id] = {std::move(state)};
  fits ? evict_down_to(memory_bytes_, orders) : evict(id, orders);
  return orders;
}

Catalogue::Orders Catalogue::evict_all() {
  Orders orders;
  evict_down_to(0, orders);
  return orders;
}

std::uint64_t Catalogue::bytes_in_memory() const {
  std::uint64_t bytes = 0;
  for (const auto& [id, it] : entries_) { bytes += it.is_on_disk ? 0 : it.bytes; }
  return bytes;
}

void Catalogue::evict_down_to(std::uint64_t bytes, Orders& orders) {
  const auto claim_to_stay = [](const auto& it) {
    return std::tuple(it.second.is_on_disk, !it.second.label.is_background, it.second.used_at_s);
  };
  while (bytes_in_memory() > bytes) {
    evict(std::ranges::min_element(entries_, {}, claim_to_stay)->first, orders);
  }
}

void Catalogue::evict(Id id, Orders& orders) {
  Entry& it = entries_.at(id);
  const Id earlier = it.label.is_background ? 0 : delete_earlier_turns(it, true, orders);
  it.is_on_disk = has_disk_ && !it.label.is_background &&
                  beats_reading(copy_s(it.bytes, true), it.tokens.size() - tokens_in_others(it));
  if (it.is_on_disk) {
    orders.to_write.insert(orders.to_write.begin(), id);
    if (earlier != 0) { orders.earlier[id] = earlier; }
  } else {
    orders.to_delete.push_back(id);
    entries_.erase(id);
  }
}

}  // namespace murmur::states
