#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "base/time.h"
#include "node/split/placement.h"

// The requests and answers of the services that lend; docs/dev/peer_protocol.md describes them.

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

inline constexpr const char* kOfferService = "offer";
inline constexpr const char* kLeaseService = "lease";

[[nodiscard]] boost::json::object offer_request();
[[nodiscard]] boost::json::object lease_request(const LeaseTerms& terms);
/// Returns whether the head that sent this request has our engine::kWorkerProtocol.
[[nodiscard]] bool has_our_protocol(const boost::json::object& request);
/// Returns nothing if a number is missing or out of range. Makes the name safe for a log.
[[nodiscard]] std::optional<LeaseTerms> read_terms(const boost::json::object& request);

[[nodiscard]] boost::json::object offer_answer(const Offer& offer);
/// Leaves out speeds that cannot be true, and the round trip.
[[nodiscard]] Offer read_offer(const boost::json::object& answer);

}  // namespace murmur::lending
