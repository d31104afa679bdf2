#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/rng.h"
#include "base/time.h"
#include "cluster/membership/record.h"

namespace murmur::membership {

/// Members that failed and may come back. This node tries them again, so that the two sides of a
/// partition find each other afterwards.
class LostMembers {
 public:
  /// The most members that are remembered. Beyond that, the one that failed first is forgotten.
  static constexpr std::size_t kMax = 1024;

  void add(Instant now, const Record& record);
  void forget(std::string_view name);
  [[nodiscard]] std::size_t size() const { return by_name_.size(); }

  /// Forgets those that failed more than `keep_for` ago, and draws one of the others to try. The
  /// more members are `alive`, the more rarely each of them tries: one success informs everybody.
  [[nodiscard]] std::optional<gossip::Endpoint> draw(Instant now, Duration keep_for,
                                                     std::size_t alive, Rng& rng);

 private:
  struct Lost {
    gossip::Endpoint endpoint;
    Instant since;
  };

  std::map<std::string, Lost, std::less<>> by_name_;
};

}  // namespace murmur::membership
