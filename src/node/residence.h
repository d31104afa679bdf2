#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.h"
#include "base/time.h"
#include "node/wire/model_offer.h"

namespace murmur::node {

/// Decides which models one device keeps in its memory: its own, guests that clients have named,
/// and those that search documents. Users go before background work. Among equals, models that do
/// not fit together take turns. It has no clock and loads nothing itself.
class Residence {
 public:
  /// The key of the device's own model, which is loaded at first, and returns when there is room.
  static constexpr const char* kOwn = "";
  static constexpr Duration kUsualStay = std::chrono::minutes(5);
  /// A busy model keeps its place this long while another one waits, or longer if loading is slow.
  static constexpr Duration kTurnMin = std::chrono::seconds(30);
  /// Search models may exceed the room by this much, so that they need no chat model's place.
  static constexpr std::uint64_t kSearchBytes = std::uint64_t{1} << 30U;
  /// While the room is exceeded, an idle search model stays no longer than this.
  static constexpr Duration kTightStay = std::chrono::seconds(10);

  enum class Phase : std::uint8_t { Absent, Loading, Open, Closed, Unloading };
  struct Jobs {
    std::size_t waiting = 0;
    std::size_t running = 0;

    [[nodiscard]] std::size_t all() const { return waiting + running; }
  };
  struct Use {
    std::uint64_t bytes = 0;  ///< that it takes, or would take
    Jobs users = {};
    Jobs background = {};           ///< the caller cancels these while any user has a job
    std::uint64_t version = 1;      ///< changes with its file; 0: the file is gone
    bool is_fixed = false;          ///< it cannot be evicted
    bool is_search = false;         ///< it evicts only other search models
    bool is_changing = false;       ///< it is being loaded without an order
    std::uint32_t gpu_percent = 0;  ///< of the card, if it were alone there
  };
  struct Order {
    enum class What : std::uint8_t {
      Load,    ///< call loaded() or failed() afterwards
      Abort,   ///< end its load, and call unloaded() instead
      Close,   ///< start no more of its jobs
      Unload,  ///< call unloaded() afterwards
      Refuse,  ///< end its waiting jobs
    };
    enum class Why : std::uint8_t {
      User,        ///< a user waits for `wanted`
      Background,  ///< background work waits for `wanted`
      Idle,        ///< its stay has ended; for a load, no model is wanted
      Tight,       ///< the room is exceeded
      Vacating,
      Replaced,
      Removed,
      TooBig,
      Failed,  ///< its last load has failed, and another try would evict a model
    };
    What what;
    std::string model;
    Why why = Why::Idle;
    std::string wanted = {};
    std::uint64_t room_bytes = 0;  ///< the most that it can have
  };
  /// Returns the memory for all models together.
  using Room = std::function<std::uint64_t()>;

  Residence() { models_[kOwn].phase = Phase::Open; }

  /// Takes each change in a model's use.
  void note(Instant now, const std::string& model, Use use);
  /// Sets how long a model other than the own one stays while idle, from now on. A negative time
  /// means for ever. Without a time, the last one holds until the model leaves.
  void keep(Instant now, const std::string& model, std::optional<Duration> stay);
  void loaded(Instant now, const std::string& model);
  void failed(Instant now, const std::string& model);
  void unloaded(const std::string& model);
  /// Unloads the own model if it is idle, until a job needs it.
  void rest();
  /// While this is set, all guests leave and only search models are loaded.
  void vacate(bool is_set) { is_vacating_ = is_set; }

  /// Returns the next order. Call it until there is none: after each change, and at deadline().
  [[nodiscard]] std::optional<Order> next(Instant now, const Room& room);
  [[nodiscard]] Instant deadline() const { return deadline_; }

  [[nodiscard]] Phase phase(const std::string& model) const;
  /// Returns whether a model is absent, and has a file that has not just failed.
  [[nodiscard]] bool may_load(Instant now, const std::string& model) const;
  [[nodiscard]] std::optional<Duration> expires_in(Instant now, const std::string& model) const;
  /// Returns whether one more model could be loaded without evicting another.
  [[nodiscard]] bool fits(const Use& use, std::uint64_t room) const;
  /// Returns whether no guest is there, and the own model is not on its way in or out.
  [[nodiscard]] bool is_vacant() const;

 private:
  struct Model {
    Phase phase = Phase::Absent;
    Use use;
    Duration stay = kUsualStay;
    Duration load_time{0};
    Instant used_at;                      // by anybody; its stay counts from here
    std::optional<Instant> user_left_at;  // when it last had a user's job
    Instant since;                        // its users have waited
    Instant load_began;
    std::optional<Instant> deferred_since;  // its background work has waited for a load
    Backoff retry{kTurnMin, kUsualStay};
    std::optional<Order> leaving;  // set from the decision until it is absent
    bool rests = false;            // it is not loaded unasked
    bool begins_turn = false;      // once it is loaded

    [[nodiscard]] bool is_busy() const { return use.users.all() + use.background.all() > 0; }
    [[nodiscard]] Order::Why demand() const;
  };
  struct Budget;

  [[nodiscard]] static bool may_evict(const Model& wanted, const Model& rival) {
    return !rival.use.is_fixed && (rival.use.is_search || !wanted.use.is_search);
  }
  /// Returns what is left of the room beside the loaded models for which `counts` holds.
  [[nodiscard]] Budget left_of(std::uint64_t room,
                               const std::function<bool(const Model&)>& counts) const;
  [[nodiscard]] Duration stay_of(const Model& guest) const;  ///< when idle; negative: for ever
  [[nodiscard]] std::optional<Order::Why> reason_to_leave(Instant now, const Model& guest);
  [[nodiscard]] std::optional<Order> next_to_leave(Instant now);
  /// Returns the models that should be loaded, in their order.
  [[nodiscard]] std::vector<std::string> wanted_models(Instant now);
  [[nodiscard]] std::optional<Order> refusal(Instant now, const std::string& name) const;
  [[nodiscard]] std::optional<Order> abort_for(Instant now, const std::string& name);
  [[nodiscard]] std::optional<Order> make_room(Instant now, const std::string& name);
  [[nodiscard]] bool must_yield(Instant now, const Model& rival, const Model& wanted);
  /// Returns whether a time has come, and otherwise makes it a deadline.
  [[nodiscard]] bool has_come(Instant now, Instant at);

  std::map<std::string, Model> models_;
  std::uint64_t room_ = 0;  // when a model was last wanted
  Instant turn_began_;
  Instant deadline_ = Instant::never();
  bool is_vacating_ = false;
};

/// Puts the offers of one model into the order in which a request tries them. `has_prompt` is the
/// member that has answered the same conversation before, if there is one.
void rank_offers(std::vector<wire::ModelOffer>& offers, std::string_view has_prompt);

}  // namespace murmur::node
