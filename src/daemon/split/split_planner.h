#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "daemon/lending/node_lending.h"
#include "daemon/split/speed_meter.h"
#include "daemon/split/split_words.h"
#include "node/split/placement.h"

namespace murmur::daemon {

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
