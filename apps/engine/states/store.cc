#include "store.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <tuple>
#include <vector>

#include "base/encoding.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"

namespace murmur::states {

namespace fs = std::filesystem;

namespace {

/// Returns whether two files differ only in the random part of their names.
bool are_alike(const StateFile& one, const StateFile& other) {
  const auto sources = [](std::string_view path) { return path.substr(path.rfind('-') + 1); };
  return !one.path.empty() && sources(one.path) == sources(other.path) &&
         fs::path(one.path).parent_path() == fs::path(other.path).parent_path();
}

}  // namespace

std::int64_t unix_time_s() { return std::chrono::system_clock::now().time_since_epoch() / 1s; }

bool is_erased_by(engine::Erasure erasure, const Label& label) {
  // A guesser does not know whose text it reads.
  return !erasure || label.is_guessers || label.custody.sources.may_have(*erasure);
}

void note_speed(double& bytes_per_s, std::uint64_t bytes, Duration took) {
  constexpr std::uint64_t kBytesMin = 16U << 20U;
  if (bytes < kBytesMin) { return; }
  const double now = static_cast<double>(bytes) / to_seconds(took);
  bytes_per_s = std::min(now, (bytes_per_s + now) / 2);
}

Store::Store(std::uint64_t memory_bytes, engine::StatePlace place, const std::string& identity)
    : memory_bytes_(memory_bytes),
      place_(std::move(place)),
      catalogue_(memory_bytes, place_.quota_bytes > 0) {
  crypto::Sha256 hash;
  hash.add(identity);
  prefix_ = to_hex(hash.finish().substr(0, 12)) + "-";
  if (place_.quota_bytes == 0) { return; }
  find_files(place_.scratch, place_.key);
  find_files(place_.folder + engine::kKeptStates, "");
}

void Store::find_files(const std::string& folder, const std::string& secret) {
  std::error_code none;
  for (const fs::directory_entry& it : fs::directory_iterator(folder, none)) {
    if (!it.path().filename().string().starts_with(prefix_)) { continue; }
    const StateFile file{it.path().string(), secret};
    if (auto summary = file.read_summary()) {
      places_[++last_id_].file = file;
      catalogue_.add_from_disk(last_id_, *std::move(summary));
    }
  }
}

StateFile Store::new_file(const Label& label) const {
  const prompt::Asker asker = label.custody.asker;
  const bool stays = asker != prompt::Asker::Member && engine::keeps_chats(place_.folder);
  const std::string folder = stays ? place_.folder + engine::kKeptStates : place_.scratch;
  if (place_.quota_bytes == 0 || !(stays || make_own_folder(place_))) { return {}; }
  std::string name = prefix_ + to_hex(crypto::random_key().bytes().substr(0, 12));
  name += '-' + label.custody.sources.to_text();
  name += asker == prompt::Asker::Own ? engine::kOwnState : engine::kMembersState;
  return {folder + "/" + name, stays ? "" : place_.key};
}

bool Store::has_room_for_two(std::uint64_t bytes) const {
  const engine::StatePlace unlimited{place_.folder, {}, {}, UINT64_MAX};
  return 2 * bytes <= memory_bytes_ ||
         (2 * bytes <= place_.quota_bytes && make_room_for_state(unlimited, bytes, INT64_MAX));
}

void Store::add(Summary summary, StatePtr state) {
  const std::scoped_lock lock(mutex_);
  places_[++last_id_].state = std::move(state);
  carry_out(catalogue_.add(last_id_, std::move(summary)));
}

StatePtr Store::take_for(const Summary& request, std::size_t present) {
  const std::scoped_lock lock(mutex_);
  while (const std::optional<Id> id = catalogue_.best_for(request, present)) {
    if (StatePtr state = state_of(*id)) {
      carry_out(catalogue_.use(*id, request));
      return state;
    }
  }
  return nullptr;
}

StatePtr Store::load(Id id) {
  const std::scoped_lock lock(mutex_);
  return places_.contains(id) ? state_of(id) : nullptr;
}

StatePtr Store::state_of(Id id) {
  const Place& place = places_.at(id);
  if (place.state) { return place.state; }
  finish_writing();
  const auto began = std::chrono::steady_clock::now();
  // The file still has an earlier turn if the budget was spent.
  if (auto held = place.file.read_summary();
      held && held->tokens != catalogue_.entries().at(id).tokens) {
    catalogue_.add_from_disk(id, *std::move(held));
    return nullptr;
  }
  StatePtr state = place.file.read();
  if (state) {
    note_speed(catalogue_.speeds.disk_bytes_per_s, state->bytes.size(),
               std::chrono::steady_clock::now() - began);
  } else {
    std::fprintf(stderr, "states: %s is gone or damaged\n", place.file.path.c_str());
    drop(id);
  }
  return state;
}

void Store::erase(engine::Erasure erasure) {
  const std::scoped_lock lock(mutex_);
  Catalogue::Orders orders;
  for (const auto& [id, it] : catalogue_.entries()) {
    if (is_erased_by(erasure, it.label)) { orders.to_delete.push_back(id); }
  }
  carry_out(orders);
}

void Store::write_all() {
  const std::scoped_lock lock(mutex_);
  carry_out(catalogue_.evict_all());
  finish_writing();
}

void Store::carry_out(const Catalogue::Orders& orders) {
  std::vector<std::tuple<StateFile, bool, Summary, StatePtr>> work;
  for (const Id id : orders.to_write) {
    const Summary& summary = catalogue_.entries().at(id);
    Place& place = places_.at(id);
    place.file = new_file(summary.label);
    bool is_new = true;
    if (const auto earlier = orders.earlier.find(id); earlier != orders.earlier.end()) {
      StateFile& old = places_.at(earlier->second).file;
      finish_writing();
      const auto status = are_alike(old, place.file) ? platform::status_of(old.path) : std::nullopt;
      is_new = !status || status->bytes > 2 * summary.bytes;  // then most of it is stale
      if (!is_new) { place.file = std::exchange(old, {}); }
    }
    work.emplace_back(place.file, is_new, summary, place.state);
  }
  for (const Id id : orders.to_delete) { drop(id); }
  if (work.empty()) { return; }
  finish_writing();
  std::vector<Id> gone;  // any engine may have needed their room
  for (const auto& [id, it] : places_) {
    if (!it.state && !platform::status_of(it.file.path)) { gone.push_back(id); }
  }
  for (const Id id : gone) { drop(id); }
  for (const Id id : orders.to_write) { places_.at(id).state = nullptr; }
  writing_ = std::async(std::launch::async, [this, work = std::move(work)]() mutable {
    for (const auto& [file, is_new, summary, state] : std::exchange(work, {})) {
      if (!file.path.empty()) { write(file, is_new, summary, *state); }
    }
  });
}

void Store::write(const StateFile& file, bool is_new, const Summary& summary,
                  const State& state) const {
  const std::int64_t age_s = unix_time_s() - summary.used_at_s;
  const auto set_age = [&] {
    std::error_code none;
    fs::last_write_time(file.path, fs::file_time_type::clock::now() - (age_s * 1s), none);
  };
  set_age();  // or an earlier turn would be the first to make room
  file.write(is_new, summary, state, [&](std::uint64_t bytes) {
    return take_from_budget(place_, bytes, summary.has_returned, unix_time_s()) &&
           make_room_for_state(place_, bytes, age_s);
  });
  set_age();
}

void Store::drop(Id id) {
  catalogue_.remove(id);
  const Place place = std::move(places_.extract(id).mapped());
  if (place.file.path.empty()) { return; }
  finish_writing();
  platform::remove_file(place.file.path);
}

void Store::finish_writing() {
  if (writing_.valid()) { std::exchange(writing_, {}).wait(); }
}

}  // namespace murmur::states
