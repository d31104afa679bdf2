#include "lending/lease_messages.h"

#include <algorithm>
#include <string>
#include <utility>

#include "api/json/json_reader.h"
#include "base/numbers.h"
#include "base/text.h"
#include "engine/worker_protocol.h"

namespace murmur::lending {
namespace {

// These keep the sums of a planner finite, whatever a member says.
constexpr std::uint64_t kLentBytesMax = std::uint64_t{1} << 50U;
constexpr std::uint64_t kLentLayersMax = 0xFFFF;
constexpr double kSpeedMax = 1e15;
constexpr std::size_t kModelNameBytesMax = 200;

}  // namespace

boost::json::object offer_request() { return {{"protocol", engine::kWorkerProtocol}}; }

boost::json::object lease_request(const LeaseTerms& terms) {
  return {{"protocol", engine::kWorkerProtocol},
          {"bytes", terms.bytes},
          {"layers", terms.layers},
          {"model", printable(terms.model.substr(0, kModelNameBytesMax))}};
}

bool has_our_protocol(const boost::json::object& request) {
  return text_at(request, "protocol") == engine::kWorkerProtocol;
}

std::optional<LeaseTerms> read_terms(const boost::json::object& request) {
  const std::uint64_t bytes = count_at(request, "bytes");
  const std::uint64_t layers = count_at(request, "layers");
  if (bytes == 0 || bytes > kLentBytesMax || layers > kLentLayersMax) { return std::nullopt; }
  return LeaseTerms{bytes, static_cast<std::uint32_t>(layers),
                    printable(text_at(request, "model").substr(0, kModelNameBytesMax))};
}

boost::json::object offer_answer(const Offer& offer) {
  boost::json::object decode;
  boost::json::object prefill;
  for (const auto& [type, speed] : offer.speeds) {
    (type < split::kPrefill ? decode : prefill)[std::to_string(type % split::kPrefill)] = speed;
  }
  return {{"bytes", offer.bytes}, {"bytes_per_s", decode}, {"prefill_bytes_per_s", prefill}};
}

Offer read_offer(const boost::json::object& answer) {
  Offer offer{.bytes = std::min(count_at(answer, "bytes"), kLentBytesMax)};
  for (const split::WeightType phase : {0U, split::kPrefill}) {
    const auto& speeds = object_at(answer, phase == 0 ? "bytes_per_s" : "prefill_bytes_per_s");
    for (const auto& entry : speeds) {
      const auto type = as_number<split::WeightType>(entry.key());
      const double speed = number_at(speeds, entry.key());
      if (type && speed >= 1 && speed <= kSpeedMax) { offer.speeds[phase + *type] = speed; }
    }
  }
  return offer;
}

}  // namespace murmur::lending
