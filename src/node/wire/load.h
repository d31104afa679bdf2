#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace murmur::wire {

/// How busy a node says it is. It travels with every answer to a proposal and in gossip's probe
/// acks. Both forms saturate at kLoadJobsMax, kWaitEstimateMax and kOfferedLoadMax.
struct Load {
  std::uint32_t waiting = 0;     ///< jobs in its queue
  std::uint32_t running = 0;     ///< jobs in its engine
  std::uint32_t free_slots = 0;  ///< jobs that would start at once
  Duration wait_estimate{0};     ///< for a job that arrives now; sent in whole milliseconds
  double offered_load = 0;       ///< rho, dimensionless; sent in hundredths; 0: unknown

  friend bool operator==(const Load&, const Load&) = default;
};

inline constexpr std::uint32_t kLoadJobsMax = 65'535;
inline constexpr Duration kWaitEstimateMax = std::chrono::hours(24);
inline constexpr double kOfferedLoadMax = 655.35;

/// Returns the load after one of its jobs has ended.
[[nodiscard]] Load after_a_job(Load load);

/// "waiting=2, running=1, free=0, wait-ms=1200, rho=0.43"
inline constexpr std::string_view kLoadHeader = "Murmur-Load";
[[nodiscard]] std::string to_header(const Load& load);
/// Reads exactly what to_header() writes. The error names the part that is wrong.
[[nodiscard]] Result<Load> parse_load_header(std::string_view value);

/// The first byte of the compact form. It must not be 1, which Serf would read as a coordinate in
/// the same field.
inline constexpr char kLoadVersion = 2;
inline constexpr std::size_t kLoadBytes = 13;
/// Returns kLoadBytes bytes, all big-endian: the version; waiting, running, free slots (16 bits
/// each); wait in milliseconds (32); rho in hundredths (16).
[[nodiscard]] std::string encode_load(const Load& load);
/// Returns nothing if `bytes` is too short or has another version. Ignores any bytes that follow: a
/// later form may add to this one.
[[nodiscard]] std::optional<Load> decode_load(std::string_view bytes);

/// The keys of a node's latest chats (prompt::ChatKey) follow the compact form, in 32 bits each.
inline constexpr std::size_t kAnnouncedChatsMax = 12;
[[nodiscard]] std::string encode_chats(const std::vector<std::uint32_t>& keys);
[[nodiscard]] std::vector<std::uint32_t> chats_after_load(std::string_view bytes);

}  // namespace murmur::wire
