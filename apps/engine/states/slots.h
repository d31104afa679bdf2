#pragma once

#include <murmur_server.h>

#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "../together/model.h"
#include "store.h"

namespace murmur::states {

/// Returns a prompt's tokens. Those of a picture are negative, and stand for its content.
[[nodiscard]] Tokens tokens_of(const server_tokens& prompt);

/// A state in the store or in a slot.
struct Holding {
  Summary summary;
  Id id = 0;  ///< in the store; 0: it is in a slot
  int slot = 0;
  bool is_busy = false;  ///< then `summary` is that of the slot's request
};

/// Knows what the server's slots hold, and moves states between them and the store.
class Slots {
 public:
  struct Setup {
    together::Model model;
    bool has_checkpoints = false;
    std::function<std::vector<std::int64_t>(int slot)> likely_changes;  ///< see checkpoints.h
    std::uint64_t memory_bytes = 0;
    engine::StatePlace place;
    std::string identity;
    bool is_forced = false;  ///< for tests: every copy counts as quicker than reading
  };
  explicit Slots(Setup setup);

  // On the server's thread.

  /// Saves what `request` would overwrite, and loads the state that suits it best, which may be
  /// `fetched`. A request without tokens gets an empty slot.
  void change(hooks::Slot slot, Summary request, StatePtr fetched);
  /// Returns whether a request with this label may use what a slot holds.
  [[nodiscard]] bool may_serve(int slot, const Label& request);
  void see(const std::vector<hooks::Slot>& slots);
  void wake_with(std::function<void()> wake) {
    const std::scoped_lock lock(mutex_);
    wake_ = std::move(wake);
  }

  // On any other thread.

  [[nodiscard]] std::vector<Holding> holdings();
  /// Returns the most tokens of a request that one of them has.
  [[nodiscard]] std::size_t present_for(const Summary& request);
  /// Returns its state, or null if that has changed.
  [[nodiscard]] StatePtr state_of(const Holding& holding);
  /// Writes all states that may reach the disk, before the engine stops.
  void save_all();
  /// Returns whether the owner has erased states since the last call, and drops those.
  bool follow_erasures();

  [[nodiscard]] Store& store() { return store_; }
  [[nodiscard]] const together::Model& model() const { return setup_.model; }
  [[nodiscard]] double token_s();

 private:
  struct Content {
    Summary summary;
    bool is_busy = false;
    bool is_erased = false;
  };
  using Errand = std::packaged_task<StatePtr(const std::vector<hooks::Slot>&)>;

  /// Brings a slot's summary up to date, or empties the slot if it was erased.
  [[nodiscard]] Summary refresh(hooks::Slot slot);
  [[nodiscard]] StatePtr copy_of(hooks::Slot slot, const Summary& summary);
  void save(hooks::Slot slot, Summary summary, const Summary& next);
  void restore(hooks::Slot slot, const State& state);
  void clear(hooks::Slot slot) const;
  void note_pace(const std::vector<hooks::Slot>& slots);
  /// Runs an errand between two steps. Returns null if no step ends in time.
  StatePtr run_in_server(Errand errand);

  Setup setup_;
  Store store_;
  std::function<void()> wake_;
  std::recursive_mutex mutex_;
  std::map<int, Content> contents_;
  std::vector<Errand> errands_;
  std::map<std::string, engine::Erasure> erasures_;  // that it has followed
  bool has_changed_ = false;                         // since the last step
  std::size_t tokens_seen_ = 0;
  std::optional<std::chrono::steady_clock::time_point> seen_at_;
};

}  // namespace murmur::states
