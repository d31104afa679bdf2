#include "node/residence.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace murmur::node {

void Residence::note(Instant now, const std::string& model, Use use) {
  Model& it = models_[model];
  if (it.phase != Phase::Loading && it.use.waiting == 0) { it.since = now; }
  const bool was_busy = it.is_busy();
  it.use = use;
  if (was_busy || it.is_busy()) { it.used_at = now; }
}

void Residence::keep(Instant now, const std::string& model, std::optional<Duration> stay) {
  Model& it = models_[model];
  const bool is_staying = it.is_busy() || it.phase == Phase::Open || it.phase == Phase::Loading;
  it.stay = stay.value_or(is_staying ? it.stay : kUsualStay);
  it.used_at = now;
}

void Residence::loaded(Instant now, const std::string& model) {
  Model& it = models_.at(model);
  if (it.phase == Phase::Loading) { it.load_time = now - it.since; }
  it.phase = Phase::Open;
  // A small model that comes and goes beside the others must not prolong their turn.
  if (begins_turn_) { turn_began_ = now; }
}

void Residence::failed(Instant now, const std::string& model) {
  unloaded(model);
  models_.at(model).retry_at = now + kTurnMin;
}

void Residence::unloaded(const std::string& model) { models_.at(model).phase = Phase::Absent; }

void Residence::dismiss(const std::string& model) {
  if (phase(model) == Phase::Open) { models_.at(model).must_leave = true; }
}

bool Residence::has_come(Instant now, Instant at) {
  if (now < at) { deadline_ = std::min(deadline_, at); }
  return now >= at;
}

std::optional<Residence::Order> Residence::next_to_leave(Instant now) {
  for (auto& [name, it] : models_) {
    if (it.phase == Phase::Closed && it.use.running == 0) {
      it.phase = Phase::Unloading;
      it.since = now;  // its waiting jobs go behind those of other models
      return Order{Order::What::Unload, name};
    }
    if (it.phase != Phase::Open) { continue; }
    const bool may_expire = !it.is_busy() && it.stay >= Duration::zero();
    if (std::exchange(it.must_leave, false) ||
        (name != kOwn && (is_vacating_ || (may_expire && has_come(now, it.used_at + it.stay))))) {
      it.phase = Phase::Closed;
      return Order{Order::What::Close, name};
    }
  }
  return std::nullopt;
}

std::optional<Residence::Order> Residence::next(Instant now, const Room& room) {
  deadline_ = Instant::never();
  if (auto order = next_to_leave(now)) { return order; }
  std::vector<std::pair<Instant, std::string>> wanted;
  std::uint64_t leaving = 0;
  for (const auto& [name, it] : models_) {
    leaving += it.phase == Phase::Closed ? it.use.bytes : 0;
    // Free memory says little while a model comes or goes.
    if (is_vacating_ || it.phase == Phase::Loading || it.phase == Phase::Unloading) { return {}; }
    if (it.phase == Phase::Absent && it.use.waiting > 0) { wanted.emplace_back(it.since, name); }
  }
  std::ranges::sort(wanted);
  const Model& own = models_.at(kOwn);
  if (wanted.empty() && own.phase == Phase::Absent && has_come(now, own.retry_at)) {
    wanted.emplace_back(now, kOwn);
  }
  if (wanted.empty()) { return {}; }
  const std::uint64_t all = room();
  std::uint64_t left = all - std::min(all, used_bytes());
  for (const auto& [since, name] : wanted) {
    Model& it = models_.at(name);
    const bool is_first = name == wanted.front().second;
    // The own model has run here before, even if it seems too big.
    if (it.use.bytes <= left || (name == kOwn && used_bytes() == 0)) {
      it.phase = Phase::Loading;
      it.since = now;
      begins_turn_ = is_first;
      return Order{Order::What::Load, name, left};
    }
    if (!is_first || it.use.waiting == 0) { continue; }
    if (auto order = make_room(now, name, all)) { return order; }
    // Later models must not take the room that is being made for this one.
    if (leaving > 0) { left -= std::min(left, it.use.bytes - std::min(it.use.bytes, leaving)); }
  }
  return {};
}

std::optional<Residence::Order> Residence::make_room(Instant now, const std::string& name,
                                                     std::uint64_t room) {
  const Model& wanted = models_.at(name);
  std::vector<Model*> others;
  for (auto& [other, it] : models_) {
    if (it.phase == Phase::Closed) { return {}; }  // that may already make enough
    if (it.phase != Phase::Open || it.use.bytes == 0) { continue; }
    it.use.is_fixed ? void(room -= std::min(room, it.use.bytes)) : others.push_back(&it);
  }
  if (wanted.use.bytes > room && name != kOwn) { return Order{Order::What::Refuse, name, room}; }
  room -= std::min(room, wanted.use.bytes);
  // Those with the best claim stay, as far as they fit.
  std::ranges::stable_sort(others, std::greater(), [own = &models_.at(kOwn)](const Model* it) {
    return std::tuple(it->is_busy(), it == own, it->used_at);
  });
  std::erase_if(others, [&](const Model* it) {
    const bool stays = it->use.bytes <= room;
    if (stays) { room -= it->use.bytes; }
    return stays;
  });
  const bool may_swap = std::ranges::all_of(others, [&](const Model* it) {
    const Duration cost = std::max(it->load_time, wanted.load_time);
    const Duration turn = std::max(kTurnMin, kLoadsInTurn * cost);
    // A client that has just got an answer may ask again at once.
    const Duration pause = std::clamp<Duration>(cost, 1s, 5s);
    return has_come(now, std::max(wanted.since, turn_began_) + turn) ||
           (!it->is_busy() && has_come(now, it->used_at + pause));
  });
  for (Model* it : others) { it->must_leave = may_swap; }
  return next_to_leave(now);
}

Residence::Phase Residence::phase(const std::string& model) const {
  const auto found = models_.find(model);
  return found == models_.end() ? Phase::Absent : found->second.phase;
}

std::optional<Duration> Residence::expires_in(Instant now, const std::string& model) const {
  const Model& it = models_.at(model);
  if (model == kOwn || it.stay < Duration::zero()) { return std::nullopt; }
  return it.is_busy() ? it.stay : std::max(it.used_at + it.stay, now) - now;
}

std::uint64_t Residence::used_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [name, it] : models_) { bytes += it.phase == Phase::Absent ? 0 : it.use.bytes; }
  return bytes;
}

bool Residence::is_vacant() const {
  return std::ranges::all_of(models_, [](const auto& it) {
    return it.second.phase == Phase::Absent || (it.first == kOwn && it.second.phase == Phase::Open);
  });
}

void rank_offers(std::vector<wire::ModelOffer>& offers, std::string_view has_prompt) {
  const bool are_measured = std::ranges::count(offers, 0.0, &wire::ModelOffer::power) == 0;
  std::ranges::stable_sort(offers, std::greater(), [&](const wire::ModelOffer& it) {
    const std::uint32_t rounds = it.jobs / std::max(it.slots, 1U);
    // Reading a conversation again usually takes longer than one answer of another client.
    const bool keeps_prompt = it.is_loaded && it.member == has_prompt && rounds <= 1;
    return std::tuple(it.is_loaded, it.is_loaded && it.is_here, keeps_prompt,
                      it.is_loaded ? ~rounds : 0, it.fits_beside, it.on_gpu,
                      are_measured ? it.power : 0, it.is_here);
  });
}

}  // namespace murmur::node
