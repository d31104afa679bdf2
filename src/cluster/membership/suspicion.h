#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace murmur::membership {

/// How long a suspect has to refute. See config.h for the source of the figures.
struct SuspicionTimes {
  Duration min{0};           ///< when `wanted` others suspect it too
  Duration max{0};           ///< when nobody else does; >= min
  std::uint32_t wanted = 0;  ///< 0: the wait is `min` from the start
};

/// One suspicion and its accusers. Each new accuser shortens the wait, logarithmically: the first
/// ones count most (Lifeguard, section IV-B).
class Suspicion {
 public:
  Suspicion(std::string_view first_accuser, const SuspicionTimes& times, Instant now);

  /// Adds an accuser. Returns false if it is known already, or if no more are needed.
  bool accuse(std::string_view accuser);
  /// Returns when the suspect is taken for dead. May lie in the past after accuse().
  [[nodiscard]] Instant deadline() const;

 private:
  SuspicionTimes times_;
  Instant began_;
  std::vector<std::string> accusers_;  // the first, and at most `wanted` others
};

}  // namespace murmur::membership
