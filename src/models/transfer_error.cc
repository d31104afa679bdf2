#include "models/transfer_error.h"

#include <algorithm>

#include "base/say.h"
#include "models/url.h"

namespace murmur::models {

TransferError transfer_error_of(const Hub& hub, const WebHead& head, const std::string& what) {
  constexpr std::uint64_t kSecondsMax = 100'000;
  TransferError error{refusal(hub, head, what), may_pass(head.status), std::nullopt};
  error.is_refusal = !error.may_pass && head.status / 100 == 4;
  // Retry-After may also be a date (RFC 9110 10.2.3), which is ignored.
  std::optional<std::uint64_t> seconds = head.number("retry-after");
  if (!seconds) { seconds = seconds_until_quota(head); }
  if (seconds) { error.asked = std::chrono::seconds(std::min(*seconds, kSecondsMax)); }
  if (seconds > 0U) { error.message = say("hub_asks_to_wait", error.message, *seconds); }
  // Without a token, all devices behind one address share the hub's lowest quota.
  if (head.status == 429 && hub.token.empty() && origin_of(what) == origin_of(hub.endpoint)) {
    error.message = say("hub_wants_token", error.message);
  }
  return error;
}

}  // namespace murmur::models
