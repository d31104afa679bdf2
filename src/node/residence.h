#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "node/wire/model_offer.h"

namespace murmur::node {

/// Decides which models one device keeps in its memory: its own, and guests that clients have
/// named. Models that do not fit together take turns. It has no clock and loads nothing itself.
class Residence {
 public:
  /// The name of the device's own model, which is loaded at first.
  static constexpr const char* kOwn = "";
  static constexpr Duration kUsualStay = std::chrono::minutes(5);
  /// A busy model keeps its place this long while another one waits, or longer if loading is slow.
  static constexpr Duration kTurnMin = std::chrono::seconds(30);
  static constexpr int kLoadsInTurn = 4;

  enum class Phase : std::uint8_t { Absent, Loading, Open, Closed, Unloading };
  struct Use {
    std::uint64_t bytes = 0;  ///< that it takes, or would take
    std::size_t waiting = 0;
    std::size_t running = 0;
    bool is_fixed = false;  ///< it cannot give way
  };
  struct Order {
    enum class What : std::uint8_t {
      Load,    ///< call loaded() or failed() afterwards
      Close,   ///< start no more of its jobs
      Unload,  ///< call unloaded() afterwards
      Refuse,  ///< end its waiting jobs, because no room can be made
    };
    What what;
    std::string model;
    std::uint64_t room_bytes = 0;  ///< the most that it can have
  };
  /// Returns the memory for all models together.
  using Room = std::function<std::uint64_t()>;

  Residence() { models_[kOwn].phase = Phase::Open; }

  /// Takes each change in a model's use.
  void note(Instant now, const std::string& model, Use use);
  /// Counts as a use, and sets how long a guest stays while idle. A negative time means for ever.
  /// Without a time, the last one holds until the guest leaves.
  void keep(Instant now, const std::string& model, std::optional<Duration> stay);
  void loaded(Instant now, const std::string& model);
  void failed(Instant now, const std::string& model);
  void unloaded(const std::string& model);
  /// Makes a loaded model leave once its running jobs have ended.
  void dismiss(const std::string& model);
  /// While this is set, all guests leave and nothing is loaded.
  void vacate(bool is_set) { is_vacating_ = is_set; }

  /// Returns the next order. Call it until there is none: after each change, and at deadline().
  [[nodiscard]] std::optional<Order> next(Instant now, const Room& room);
  [[nodiscard]] Instant deadline() const { return deadline_; }

  [[nodiscard]] Phase phase(const std::string& model) const;
  [[nodiscard]] std::optional<Duration> expires_in(Instant now, const std::string& model) const;
  [[nodiscard]] std::uint64_t used_bytes() const;
  /// Returns whether no guest is there, and the own model is not on its way in or out.
  [[nodiscard]] bool is_vacant() const;

 private:
  struct Model {
    Phase phase = Phase::Absent;
    Use use;
    Duration stay = kUsualStay;
    Duration load_time{0};
    Instant used_at;
    Instant since;  // it has waited for a place, or has been loading
    Instant retry_at;
    bool must_leave = false;

    [[nodiscard]] bool is_busy() const { return use.waiting + use.running > 0; }
  };

  [[nodiscard]] std::optional<Order> next_to_leave(Instant now);
  [[nodiscard]] std::optional<Order> make_room(Instant now, const std::string& name,
                                               std::uint64_t room);
  /// Returns whether a time has come, and otherwise makes it a deadline.
  [[nodiscard]] bool has_come(Instant now, Instant at);

  std::map<std::string, Model> models_;
  Instant turn_began_;
  Instant deadline_ = Instant::never();
  bool begins_turn_ = false;  // the model that is being loaded does
  bool is_vacating_ = false;
};

/// Puts the offers of one model into the order in which a request tries them. `has_prompt` is the
/// member that has answered the same conversation before, if there is one.
void rank_offers(std::vector<wire::ModelOffer>& offers, std::string_view has_prompt);

}  // namespace murmur::node
