#include "node/wire/headers.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "base/client_id.h"
#include "base/numbers.h"

namespace murmur::wire {
namespace {

constexpr std::size_t kRunDigits = 16;

Error about(std::string_view header, const std::string& what) {
  return Error{std::string(header) + ": " + what};
}

/// Reads all of a header's `text` as a number in [1, max].
Result<std::uint32_t> parse_number(std::string_view header, std::string_view text,
                                   std::uint32_t max) {
  if (const auto value = as_number_within<std::uint32_t>(text, 1, max)) { return *value; }
  return about(header, "must be a whole number from 1 to " + std::to_string(max));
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
          .context = prompt::to_header({propose.custody})};
}

Result<void> decode_headers(const ProposeHeaders& headers, Propose& into) {
  const auto run = as_number<std::uint64_t>(headers.run, 16);
  if (!run || headers.run.size() != kRunDigits) {
    return about(kRunHeader, "must be 16 hex digits");
  }
  const auto layer = parse_number(kLayerHeader, headers.layer, kLayersMax);
  if (!layer) { return layer.error(); }
  const auto time_left = parse_number(kTimeLeftHeader, headers.time_left_ms, kTimeLeftMax / 1ms);
  if (!time_left) { return time_left.error(); }
  for (const auto& [name, value] :
       {std::pair{kLiveHeader, &headers.live}, std::pair{kAnswerHeader, &headers.answer},
        std::pair{kSpareHeader, &headers.spare},
        std::pair{kBackgroundHeader, &headers.background}}) {
    if (!value->empty() && *value != "1") { return about(name, "must be 1 or absent"); }
  }
  const auto siblings =
      parse_number(kSiblingsHeader, headers.siblings.empty() ? "1" : headers.siblings, UINT32_MAX);
  if (!siblings) { return siblings.error(); }
  into.run = RunId{*run};
  into.layer = *layer;
  into.time_left = std::chrono::milliseconds(*time_left);
  into.live = headers.live == "1";
  into.is_answer = headers.answer == "1";
  into.is_spare = headers.spare == "1";
  into.is_background = headers.background == "1";
  into.sampling.siblings = *siblings;
  return {};
}

}  // namespace murmur::wire
