#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "base/time.h"
#include "engine/state_folder.h"
#include "node/states/catalogue.h"
#include "state_file.h"

namespace murmur::states {

[[nodiscard]] std::int64_t unix_time_s();
[[nodiscard]] bool is_erased_by(engine::Erasure erasure, const Label& label);

/// The states that have left an engine's slots, in memory and on the disk. Every failure costs
/// only a state. Any thread may use it.
class Store {
 public:
  /// Finds the files of earlier engines with this `identity`, which stands for the weights, the
  /// settings and the release.
  Store(std::uint64_t memory_bytes, engine::StatePlace place, const std::string& identity);

  /// Calls a function with the catalogue, and returns its result.
  auto with_catalogue(const auto& function) {
    const std::scoped_lock lock(mutex_);
    return function(catalogue_);
  }

  void add(Summary summary, StatePtr state);
  /// Returns the state that a request should load, or null. Its slot has `present` of its tokens.
  [[nodiscard]] StatePtr take_for(const Summary& request, std::size_t present);
  /// Returns null if the state is gone.
  [[nodiscard]] StatePtr load(Id id);
  void erase(engine::Erasure erasure);
  /// Returns whether a state with this label could be written now.
  [[nodiscard]] bool may_write(const Label& label) const { return !new_file(label).path.empty(); }
  /// Returns whether a state of this size would be kept beside one more.
  [[nodiscard]] bool has_room_for_two(std::uint64_t bytes) const;
  /// Writes the states in memory, and waits for that.
  void write_all();

 private:
  struct Place {
    StatePtr state;  // null: it is in the file
    StateFile file;
  };

  [[nodiscard]] StateFile new_file(const Label& label) const;
  void write(const StateFile& file, bool is_new, const Summary& summary, const State& state) const;
  void find_files(const std::string& folder, const std::string& secret);
  // These require the lock.
  [[nodiscard]] StatePtr state_of(Id id);
  void carry_out(const Catalogue::Orders& orders);
  void drop(Id id);
  void finish_writing();

  std::uint64_t memory_bytes_;
  engine::StatePlace place_;
  std::string prefix_;  // of its files' names
  std::mutex mutex_;
  Catalogue catalogue_;
  std::map<Id, Place> places_;
  Id last_id_ = 0;
  std::future<void> writing_;  // so that no answer waits for a slow disk
};

/// Notes the speed of a copy, unless it was too short to show one.
void note_speed(double& bytes_per_s, std::uint64_t bytes, Duration took);

}  // namespace murmur::states
