#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "node/wire/propose.h"

namespace murmur::wire {

// These headers make a chat completion a request for a proposal. A node never starts a run of its
// own for such a request, so that requests cannot multiply.
inline constexpr std::string_view kRunHeader = "Murmur-Run";                ///< 16 hex digits
inline constexpr std::string_view kLayerHeader = "Murmur-Layer";            ///< 1 to kLayersMax
inline constexpr std::string_view kTimeLeftHeader = "Murmur-Time-Left-Ms";  ///< 1 to 86,400,000
inline constexpr std::string_view kLiveHeader = "Murmur-Live";              ///< 1, or absent
inline constexpr std::string_view kAnswerHeader = "Murmur-Answer";          ///< 1, or absent
inline constexpr std::string_view kSiblingsHeader = "Murmur-Siblings";      ///< from 1, or absent
inline constexpr std::string_view kSpareHeader = "Murmur-Spare";            ///< 1, or absent
inline constexpr std::string_view kBackgroundHeader = "Murmur-Background";  ///< 1, or absent
/// Tells the users of one node apart. Any text, or absent.
inline constexpr std::string_view kClientHeader = "Murmur-Client";

/// More layers than this are refused everywhere: each multiplies the load on the cluster.
inline constexpr std::uint32_t kLayersMax = 8;
inline constexpr Duration kTimeLeftMax = std::chrono::hours(24);

/// Header values as they appear in a message; an absent header is an empty string.
struct ProposeHeaders {
  std::string run;
  std::string layer;
  std::string time_left_ms;
  std::string live;
  std::string answer;
  std::string siblings;
  std::string spare = {};
  std::string background = {};
  std::string client = {};
};

[[nodiscard]] ProposeHeaders encode_headers(const Propose& propose);
/// Fills the scalar fields of `into` (run, layer, time_left, live, is_answer, is_spare,
/// is_background, sampling.siblings). The error names the header.
[[nodiscard]] Result<void> decode_headers(const ProposeHeaders& headers, Propose& into);

/// Returns 16 lower-case hex digits.
[[nodiscard]] std::string to_hex(RunId run);

}  // namespace murmur::wire
