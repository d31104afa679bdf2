#include "node/residence.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace murmur::node {
namespace {

using Why = Residence::Order::Why;

constexpr int kLoadsInTurn = 4;
/// An eviction also sends a chat's state to the disk, so a batch waits until the chat seems over.
constexpr int kLoadsInChatPause = 10;
/// Background work that has waited this long also takes the short pauses of a chat.
constexpr Duration kDeferredMax = std::chrono::minutes(2);
constexpr double kLoadedBytesPerSecond = 1e9;  // until a model's load has been timed

}  // namespace

/// Memory that is still free.
struct Residence::Budget {
  std::uint64_t room = 0;
  std::uint64_t for_search = kSearchBytes;
  std::uint32_t gpu_percent = 100;

  [[nodiscard]] std::uint64_t bytes_for(const Use& use) const {
    return room + (use.is_search ? std::min(for_search, use.bytes) : 0);
  }
  [[nodiscard]] bool fits(const Use& use) const {
    return use.bytes <= bytes_for(use) && use.gpu_percent <= gpu_percent;
  }
  void take(const Use& use) {
    // A model beside one that cannot leave spills to the processor rather than being refused.
    if (!use.is_fixed) { gpu_percent -= std::min(gpu_percent, use.gpu_percent); }
    const std::uint64_t allowed = bytes_for(use) - room;
    for_search -= allowed;
    room -= std::min(room, use.bytes - allowed);
  }
};

Why Residence::Model::demand() const {
  if (use.users.waiting > 0) { return Why::User; }
  return use.background.waiting > 0 ? Why::Background : Why::Idle;
}

void Residence::note(Instant now, const std::string& model, Use use) {
  Model& it = models_[model];
  if (it.use.users.waiting == 0) { it.since = now; }
  if (it.use.users.all() + use.users.all() > 0) { it.user_left_at = now; }
  if (use.version != it.use.version) {
    it.retry = Model().retry;
    // Batches and members know the own model by its hash, so only its owner replaces it.
    if (model != kOwn && (it.phase == Phase::Open || it.phase == Phase::Loading)) {
      it.leaving = {Order::What::Close, model, use.version == 0 ? Why::Removed : Why::Replaced};
    }
  }
  const bool was_busy = it.is_busy();
  it.use = use;
  if (was_busy || it.is_busy()) { it.used_at = now; }
  // A batch keeps its place in line while users' jobs cancel its own.
  if (use.background.waiting > 0 && it.phase == Phase::Absent) {
    it.deferred_since = it.deferred_since.value_or(now);
  } else if (it.phase != Phase::Absent || now > it.used_at + kUsualStay) {
    it.deferred_since.reset();
  }
}

void Residence::keep(Instant now, const std::string& model, std::optional<Duration> stay) {
  Model& it = models_[model];
  const bool is_staying = it.is_busy() || it.phase == Phase::Open || it.phase == Phase::Loading;
  it.stay = stay.value_or(is_staying ? it.stay : kUsualStay);
  it.used_at = now;
}

void Residence::rest() {
  Model& own = models_.at(kOwn);
  if (own.phase != Phase::Open || own.leaving || own.is_busy() || own.use.is_fixed) { return; }
  own.leaving = {Order::What::Close, kOwn, Why::Idle};
  own.rests = true;
}

void Residence::loaded(Instant now, const std::string& model) {
  Model& it = models_.at(model);
  if (it.phase == Phase::Loading) { it.load_time = now - it.load_began; }
  it.phase = Phase::Open;
  it.rests = false;
  it.retry.succeed();
  if (std::exchange(it.begins_turn, false)) { turn_began_ = now; }
}

void Residence::failed(Instant now, const std::string& model) {
  Model& it = models_.at(model);
  if (!it.leaving) { it.retry.fail(now); }  // otherwise it has another file by now
  unloaded(model);
}

void Residence::unloaded(const std::string& model) {
  Model& it = models_.at(model);
  it.phase = Phase::Absent;
  it.leaving.reset();
}

bool Residence::has_come(Instant now, Instant at) {
  if (now < at) { deadline_ = std::min(deadline_, at); }
  return now >= at;
}

Residence::Budget Residence::left_of(std::uint64_t room,
                                     const std::function<bool(const Model&)>& counts) const {
  Budget left{room};
  for (const auto& [name, it] : models_) {
    if (it.phase != Phase::Absent && counts(it)) { left.take(it.use); }
  }
  return left;
}

bool Residence::fits(const Use& use, std::uint64_t room) const {
  return left_of(room, [](const Model&) { return true; }).fits(use);
}

Duration Residence::stay_of(const Model& guest) const {
  const Budget left = left_of(room_, [](const Model&) { return true; });
  const bool is_tight = is_vacating_ || kSearchBytes - left.for_search > left.room;
  if (!guest.use.is_search || !is_tight) { return guest.stay; }
  return guest.stay < 0s ? kTightStay : std::min(guest.stay, kTightStay);
}

std::optional<Why> Residence::reason_to_leave(Instant now, const Model& guest) {
  if (is_vacating_ && !guest.use.is_search) { return Why::Vacating; }
  const Duration stay = stay_of(guest);
  if (guest.is_busy() || stay < 0s || !has_come(now, guest.used_at + stay)) { return std::nullopt; }
  return stay == guest.stay ? Why::Idle : Why::Tight;
}

std::optional<Residence::Order> Residence::next_to_leave(Instant now) {
  for (auto& [name, it] : models_) {
    if (it.phase == Phase::Open && !it.leaving && name != kOwn) {
      if (const auto why = reason_to_leave(now, it)) {
        it.leaving = {Order::What::Close, name, *why};
      }
    }
    if (!it.leaving || it.phase == Phase::Unloading) { continue; }
    if (it.phase == Phase::Open) {
      it.phase = Phase::Closed;
      return it.leaving;
    }
    if (it.use.users.running + it.use.background.running > 0) { continue; }
    it.leaving->what = it.phase == Phase::Loading ? Order::What::Abort : Order::What::Unload;
    it.phase = Phase::Unloading;
    if (it.leaving->why == Why::User) { it.since = now; }  // it has had its turn
    return it.leaving;
  }
  return std::nullopt;
}

std::vector<std::string> Residence::wanted_models(Instant now) {
  std::vector<std::string> names;
  for (const auto& [name, it] : models_) {
    if (it.phase == Phase::Absent && it.demand() != Why::Idle) { names.push_back(name); }
  }
  std::ranges::stable_sort(names, {}, [&](const std::string& name) {
    const Model& it = models_.at(name);
    return std::pair(it.demand(),
                     it.demand() == Why::User ? it.since : it.deferred_since.value_or(now));
  });
  const Model& own = models_.at(kOwn);
  if (names.empty() && own.phase == Phase::Absent && own.use.version != 0 && !own.rests &&
      (may_load(now, kOwn) || has_come(now, own.retry.end(now)))) {
    names.emplace_back(kOwn);
  }
  return names;
}

std::optional<Residence::Order> Residence::next(Instant now, const Room& room) {
  deadline_ = Instant::never();
  if (auto order = next_to_leave(now)) { return order; }
  const std::vector<std::string> wanted = wanted_models(now);
  if (wanted.empty()) { return {}; }
  room_ = room();
  bool is_held = is_vacating_;
  bool is_swapping = false;  // free memory says little meanwhile
  for (const auto& [name, it] : models_) {
    is_held = is_held || it.use.is_changing;
    is_swapping = is_swapping || (!it.use.is_search && it.use.bytes > 0 &&
                                  (it.phase == Phase::Loading || it.phase == Phase::Unloading));
  }
  Budget left = left_of(room_, [](const Model&) { return true; });
  const Model* first = nullptr;  // in the line of all but search models
  for (const std::string& name : wanted) {
    Model& it = models_.at(name);
    const bool is_in_line = !it.use.is_search;
    if (is_in_line && (is_held || (first != nullptr && first->demand() != it.demand()))) {
      continue;
    }
    if (auto order = refusal(now, name)) { return order; }
    if (is_in_line && first == nullptr) { first = &it; }
    const bool is_blocked = is_in_line && is_swapping && it.use.bytes > 0;
    // The own model has run here before, even if it seems too big.
    if (!is_blocked && (left.fits(it.use) || (name == kOwn && left.room == room_))) {
      it.phase = Phase::Loading;
      it.load_began = now;
      it.deferred_since.reset();
      // A small model that comes and goes beside the others must not prolong their turn.
      it.begins_turn = first == &it;
      return Order{Order::What::Load, name, it.demand(), name, left.bytes_for(it.use)};
    }
    if ((is_in_line && first != &it) || it.demand() == Why::Idle) { continue; }
    if (auto order = is_blocked ? abort_for(now, name) : make_room(now, name)) { return order; }
    // Later models must not take the room that is being made for this one.
    Budget later = left_of(room_, [](const Model& other) { return !other.leaving; });
    if (later.fits(it.use)) {
      later.take(it.use);
      left.room = std::min(left.room, later.room);
      left.gpu_percent = std::min(left.gpu_percent, later.gpu_percent);
    }
  }
  return {};
}

std::optional<Residence::Order> Residence::refusal(Instant now, const std::string& name) const {
  const Model& wanted = models_.at(name);
  if (wanted.use.version == 0) { return Order{Order::What::Refuse, name, Why::Removed}; }
  if (wanted.retry.holds(now) && !fits(wanted.use, room_)) {
    return Order{Order::What::Refuse, name, Why::Failed};
  }
  const Budget most = left_of(room_, [&](const Model& it) { return !may_evict(wanted, it); });
  if (most.fits(wanted.use) || name == kOwn) { return std::nullopt; }
  return Order{Order::What::Refuse, name, Why::TooBig, name, most.bytes_for(wanted.use)};
}

/// Ends a load that no user waits for, if one waits for this model.
std::optional<Residence::Order> Residence::abort_for(Instant now, const std::string& name) {
  if (models_.at(name).demand() != Why::User) { return std::nullopt; }
  for (auto& [other, it] : models_) {
    if (it.phase == Phase::Loading && !it.use.is_search && it.demand() != Why::User) {
      it.leaving = {Order::What::Close, other, Why::User, name};
    }
  }
  return next_to_leave(now);
}

std::optional<Residence::Order> Residence::make_room(Instant now, const std::string& name) {
  const Model& wanted = models_.at(name);
  Budget left = left_of(room_, [&](const Model& it) { return !may_evict(wanted, it); });
  left.take(wanted.use);
  std::vector<std::string> rivals;
  for (const auto& [other, it] : models_) {
    if (it.phase != Phase::Absent && !it.leaving && may_evict(wanted, it)) {
      rivals.push_back(other);
    }
  }
  // Those with the best claim stay, as far as they fit.
  std::ranges::stable_sort(rivals, std::greater(), [&](const std::string& other) {
    const Model& it = models_.at(other);
    return std::tuple(it.use.users.all() > 0, it.is_busy(), other == kOwn, it.used_at);
  });
  std::erase_if(rivals, [&](const std::string& other) {
    const bool stays = left.fits(models_.at(other).use);
    if (stays) { left.take(models_.at(other).use); }
    return stays;
  });
  const auto yields = [&](const auto& other) { return must_yield(now, models_.at(other), wanted); };
  if (!std::ranges::all_of(rivals, yields)) { return std::nullopt; }
  for (const std::string& other : rivals) {
    models_.at(other).leaving = {Order::What::Close, other, wanted.demand(), name};
  }
  return next_to_leave(now);
}

bool Residence::must_yield(Instant now, const Model& rival, const Model& wanted) {
  if (wanted.demand() == Why::User && rival.use.is_search && !wanted.use.is_search) { return true; }
  if (rival.phase == Phase::Loading) { return false; }
  const auto cost_of = [](const Model& it) {
    const double estimate_s = static_cast<double>(it.use.bytes) / kLoadedBytesPerSecond;
    return it.load_time > 0s ? it.load_time : from_seconds(estimate_s);
  };
  const Duration cost = std::max(cost_of(rival), cost_of(wanted));
  const auto is_turn_over = [&](Instant since) {
    return has_come(now, std::max(since, turn_began_) + std::max(kTurnMin, kLoadsInTurn * cost));
  };
  const auto has_no_user_for = [&](Duration time) {
    return rival.use.users.all() == 0 &&
           (!rival.user_left_at || has_come(now, *rival.user_left_at + time));
  };
  // A client that has just got an answer may ask again at once.
  const Duration pause = std::clamp<Duration>(cost, 1s, 5s);
  if (wanted.demand() == Why::User) { return is_turn_over(wanted.since) || has_no_user_for(pause); }
  const Instant since = wanted.deferred_since.value_or(now);
  const Duration chat_pause = std::clamp<Duration>(kLoadsInChatPause * cost, 3s, kTurnMin);
  return has_no_user_for(rival.user_left_at >= since + kDeferredMax ? pause : chat_pause) &&
         (is_turn_over(since) || (!rival.is_busy() && has_come(now, rival.used_at + pause)));
}

bool Residence::may_load(Instant now, const std::string& model) const {
  const Model& it = models_.at(model);
  return it.phase == Phase::Absent && it.use.version != 0 && !it.retry.holds(now);
}

Residence::Phase Residence::phase(const std::string& model) const {
  const auto found = models_.find(model);
  return found == models_.end() ? Phase::Absent : found->second.phase;
}

std::optional<Duration> Residence::expires_in(Instant now, const std::string& model) const {
  const Model& it = models_.at(model);
  const Duration stay = stay_of(it);
  if (model == kOwn || stay < 0s) { return std::nullopt; }
  return it.is_busy() ? stay : std::max(it.used_at + stay, now) - now;
}

bool Residence::is_vacant() const {
  return std::ranges::all_of(models_, [](const auto& it) {
    return it.second.phase == Phase::Absent || it.second.use.is_search ||
           (it.first == kOwn && it.second.phase == Phase::Open);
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
