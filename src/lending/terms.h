#pragma once

#include <cstdint>
#include <string>

#include "base/time.h"
#include "node/split/speeds.h"

namespace murmur::lending {

/// The memory that a member can lend now.
struct Offer {
  std::uint64_t bytes = 0;  ///< includes a lease that the same head holds
  split::Speeds speeds;     ///< of its worker; empty: not measured
  Duration round_trip{0};   ///< as the head has measured it
};

/// The part of a model that a head wants a lender to hold.
struct LeaseTerms {
  std::uint64_t bytes = 0;
  std::uint32_t layers = 0;
  std::string model;  ///< its name, for the lender's owner
};

}  // namespace murmur::lending
