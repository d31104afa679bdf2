#include "node/wire/headers.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "base/client_id.h"
#include "base/numbers.h"

namespace murmur::wire {
namespace {

constexpr std::size_t kRunDigits = 16;

/// Reads all of `text` as a number in [min, max].
Result<std::uint64_t> parse_number(std::string_view text, int base, std::uint64_t min,
                                   std::uint64_t max) {
  const auto value = as_number<std::uint64_t>(text, base);
  if (!value || *value < min || *value > max) {
    return Error{"must be a whole number from " + std::to_string(min) + " to " +
                 std::to_string(max)};
  }
  return *value;
}

Error about(std::string_view header, const Error& error) {
  return Error{std::string(header) + ": " + error.message};
}

}  // namespace

std::string to_hex(RunId run) {
  std::array<char, kRunDigits + 1> digits{};
  std::snprintf(digits.data(), digits.size(), "%016llx",
                static_cast<unsigned long long>(run.value));
  return digits.data();
}

ProposeHeaders encode_headers(const Propose& propose) {
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(propose.time_left).count();
  const std::uint32_t siblings = propose.sampling.siblings;
  return {.run = to_hex(propose.run),
          .layer = std::to_string(propose.layer),
          .time_left_ms = std::to_string(milliseconds),
          .live = propose.live ? "1" : "",
          .answer = propose.is_answer ? "1" : "",
          .siblings = siblings > 1 ? std::to_string(siblings) : "",
          .spare = propose.is_spare ? "1" : "",
          .background = propose.is_background ? "1" : "",
          .client = program_of(propose.client) == 0 ? "" : to_hex(RunId{propose.client.value}),
          .share = propose.sampling.may_share ? "1" : "",
          .keep = propose.sampling.asker == prompt::Asker::KeepingMember ? "1" : ""};
}

Result<void> decode_headers(const ProposeHeaders& headers, Propose& into) {
  const auto run = parse_number(headers.run, 16, 0, UINT64_MAX);
  if (!run || headers.run.size() != kRunDigits) {
    return about(kRunHeader, Error{"must be 16 hex digits"});
  }
  const auto layer = parse_number(headers.layer, 10, 1, kLayersMax);
  if (!layer) { return about(kLayerHeader, layer.error()); }
  const auto time_left = parse_number(headers.time_left_ms, 10, 1, kTimeLeftMax / 1ms);
  if (!time_left) { return about(kTimeLeftHeader, time_left.error()); }
  for (const auto& [name, value] :
       {std::pair{kLiveHeader, &headers.live}, std::pair{kAnswerHeader, &headers.answer},
        std::pair{kSpareHeader, &headers.spare},
        std::pair{kBackgroundHeader, &headers.background}}) {
    if (!value->empty() && *value != "1") { return about(name, Error{"must be 1 or absent"}); }
  }
  const auto siblings =
      parse_number(headers.siblings.empty() ? "1" : headers.siblings, 10, 1, UINT32_MAX);
  if (!siblings) { return about(kSiblingsHeader, siblings.error()); }
  into.run = RunId{*run};
  into.layer = static_cast<std::uint32_t>(*layer);
  into.time_left = std::chrono::milliseconds(*time_left);
  into.live = headers.live == "1";
  into.is_answer = headers.answer == "1";
  into.is_spare = headers.spare == "1";
  into.is_background = headers.background == "1";
  into.sampling.may_share = headers.share == "1";
  into.sampling.asker = headers.keep == "1" ? prompt::Asker::KeepingMember : prompt::Asker::Member;
  into.sampling.siblings = static_cast<std::uint32_t>(*siblings);
  return {};
}

}  // namespace murmur::wire
