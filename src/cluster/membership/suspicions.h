#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.h"
#include "cluster/membership/suspicion.h"

namespace murmur::membership {

/// The running suspicions, one for each suspect, in the order in which they end.
class Suspicions {
 public:
  using Deadlines = std::set<std::pair<Instant, std::string>>;

  /// Requires that nobody suspects this member yet.
  void add(std::string_view suspect, const Suspicion& suspicion);
  /// Adds an accuser to a running suspicion, which may end earlier then. Returns false if that is
  /// no news. Requires contains(suspect).
  bool accuse(std::string_view suspect, std::string_view accuser);
  /// Ends a suspicion, if there is one.
  void drop(std::string_view suspect);

  [[nodiscard]] bool contains(std::string_view suspect) const {
    return by_suspect_.contains(suspect);
  }
  [[nodiscard]] std::size_t size() const { return by_suspect_.size(); }
  /// Returns the suspect whose time is up first; nothing if no time is up.
  [[nodiscard]] std::optional<std::string> due(Instant now) const;
  /// Returns when due() has something to say.
  [[nodiscard]] Instant deadline() const {
    return deadlines_.empty() ? Instant::never() : deadlines_.begin()->first;
  }
  /// Returns all suspects with the end of their time, in order.
  [[nodiscard]] const Deadlines& deadlines() const { return deadlines_; }

 private:
  std::map<std::string, Suspicion, std::less<>> by_suspect_;
  Deadlines deadlines_;
};

}  // namespace murmur::membership
