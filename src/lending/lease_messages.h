#pragma once

#include <boost/json/object.hpp>
#include <optional>

#include "lending/terms.h"

// The requests and answers of the services that lend; docs/dev/peer_protocol.md describes them.
namespace murmur::lending {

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
