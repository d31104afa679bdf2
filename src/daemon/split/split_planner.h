#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "base/time.h"
#include "daemon/lending/node_lending.h"
#include "engine/device_facts.h"
#include "net/task_group.h"
#include "node/split/placement.h"

namespace murmur::daemon {

/// Knows how fast this device computes, and measures it when it is first needed. Other work can
/// only slow a measurement down, so it repeats it a few times, far apart, and keeps the best
/// figures.
class SpeedMeter {
 public:
  /// `threads` is as in NodeConfig.
  SpeedMeter(boost::asio::any_io_executor executor, std::uint32_t threads);

  /// Returns the speeds so far, which are empty at first.
  [[nodiscard]] const split::Speeds& so_far() const { return best_; }
  /// Does the same, and starts a measurement if one is due.
  [[nodiscard]] const split::Speeds& known();
  /// Does the same, but waits for the measurement. The speeds are empty if all have failed.
  [[nodiscard]] boost::asio::awaitable<split::Speeds> measured();
  [[nodiscard]] bool is_measuring() const { return tasks_.size() > 0; }

 private:
  void measure_if_due();
  [[nodiscard]] boost::asio::awaitable<void> measure();

  boost::asio::any_io_executor executor_;
  std::uint32_t threads_;
  split::Speeds best_;
  int measurements_ = 0;
  Instant next_at_{Duration::zero()};
  net::TaskGroup tasks_;
};

inline constexpr double kHomeRoundTripS = 0.005;
/// Returns a member's speeds, if they relate to the gossiped one as this device's do.
[[nodiscard]] split::Speeds speeds_like(const split::Speeds& own, std::uint64_t gossiped);

/// A model that is to be placed.
struct WantedModel {
  std::string name;
  split::ModelShape shape;
  std::uint64_t tokens = 0;              ///< of the context, in all slots together
  std::optional<split::Card> card = {};  ///< of this device

  [[nodiscard]] std::uint64_t whole_bytes() const { return split::whole_bytes(shape, tokens); }
  [[nodiscard]] std::optional<split::Placement> alone_in(std::uint64_t room_bytes) const {
    std::optional<split::Card> filled = card;
    if (filled) { filled->is_required = true; }  // as llama.cpp does
    return split::place_alone(shape, tokens, {.bytes = room_bytes, .card = filled});
  }
};

/// Says how much memory the model needs and how much this device has, and then the cure.
[[nodiscard]] Sentence too_big(const WantedModel& model, std::uint64_t room_bytes,
                               const Sentence& cure);

/// Says how much is missing, and which members could lend it. `refusals` are the reasons of those
/// that should lend and do not.
[[nodiscard]] Sentence cure_for(const split::Shortfall& shortfall,
                                const std::vector<LivingMember>& members,
                                std::vector<Sentence> refusals = {});

/// Returns a line for the log, with each device's layers and the predicted speed.
[[nodiscard]] std::string plan_line(const std::string& model, const split::Placement& placement);

/// A model can't be placed now.
struct Unplaced {
  Sentence why;
  std::uint64_t missing_bytes = 0;
};

/// Finds out what the members lend, and places models on them. Call it on the node's thread.
class SplitPlanner {
 public:
  /// The members that lend, with what gossip says of them. A plan is worth repeating when this
  /// changes.
  using Market = std::vector<std::pair<std::string, membership::LendingFacts>>;

  /// `lending` and `meter` must outlive it.
  SplitPlanner(std::string own_name, std::string own_fingerprint, NodeLending& lending,
               SpeedMeter& meter)
      : own_name_(std::move(own_name)),
        own_fingerprint_(std::move(own_fingerprint)),
        lending_(lending),
        meter_(meter) {}

  /// Plans from gossip alone, which costs nothing. Gossip has one speed for each lender, and no
  /// round trips.
  [[nodiscard]] Result<split::Placement, Unplaced> preview(const WantedModel& model,
                                                           std::uint64_t room_bytes);
  /// Measures this device if a plan needs that. Call it before you look at the free memory, because
  /// measuring takes some.
  [[nodiscard]] boost::asio::awaitable<void> measure();
  /// Asks the lenders for their offers, and plans from these. `model` must outlive the call.
  [[nodiscard]] boost::asio::awaitable<Result<split::Placement, Unplaced>> plan(
      const WantedModel& model, std::uint64_t room_bytes, std::vector<split::Share> earlier);

  [[nodiscard]] const std::string& own_name() const { return own_name_; }
  [[nodiscard]] Market market() const;
  /// Leaves a lender that has failed out of the next plans, for longer after each failure in a row.
  void avoid(const std::string& lender, Sentence why);

 private:
  struct Avoided {
    Sentence why;
    Duration pause{0};
    Instant until{Duration::zero()};
  };

  [[nodiscard]] bool is_avoided(const std::string& lender) const;
  [[nodiscard]] bool lends_to_another(const LivingMember& member) const;
  [[nodiscard]] std::vector<LivingMember> lenders() const;
  [[nodiscard]] Result<split::Placement, Unplaced> place(const WantedModel& model,
                                                         std::uint64_t room_bytes,
                                                         const std::vector<split::Device>& lenders,
                                                         const std::vector<split::Share>& earlier,
                                                         std::vector<Sentence> refusals);

  std::string own_name_;
  std::string own_fingerprint_;
  NodeLending& lending_;
  SpeedMeter& meter_;
  std::map<std::string, Avoided> avoided_;
};

}  // namespace murmur::daemon
