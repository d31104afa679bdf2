#include "cli/terminal/units.h"

#include <algorithm>
#include <cstdio>

namespace murmur::cli {

std::string decimal(double value, int digits) {
  char text[48];
  std::snprintf(text, sizeof text, "%.*f", digits, value);
  return text;
}

std::string counted(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string seconds_text(Duration duration) {
  const double seconds = to_seconds(duration);
  if (seconds < 0.0995) { return decimal(seconds * 1e3, 0) + " ms"; }
  if (seconds < 9.995) { return decimal(seconds, 2) + " s"; }
  if (seconds < 119.95) { return decimal(seconds, 1) + " s"; }
  const auto pair = [](std::int64_t count, std::int64_t parts, const char* big, const char* small) {
    return std::to_string(count / parts) + big + std::to_string(count % parts) + small;
  };
  const auto whole = static_cast<std::int64_t>(seconds);
  if (whole < 3600) { return pair(whole, 60, " min ", " s"); }
  if (whole < 48 * 3600) { return pair(whole / 60, 60, " h ", " min"); }
  return pair(whole / 3600, 24, " days ", " h");
}

std::string round_trip_text(Duration duration) {
  const double milliseconds = to_milliseconds(duration);
  return milliseconds < 9.95 ? decimal(milliseconds, 2) + " ms" : seconds_text(duration);
}

std::string bytes_text(std::uint64_t bytes) {
  const auto number = static_cast<double>(bytes);
  if (bytes < 1000) { return std::to_string(bytes) + " B"; }
  if (bytes < 999'950) { return decimal(number / 1e3, 1) + " kB"; }
  if (bytes < 999'950'000) { return decimal(number / 1e6, 1) + " MB"; }
  return decimal(number / 1e9, 2) + " GB";
}

std::string rate_text(double per_s) {
  if (per_s <= 0) { return "-"; }
  return decimal(per_s, per_s < 9.95 ? 1 : 0);
}

std::string rough_time_text(double seconds) {
  constexpr double kYear = 365 * 24 * 3600.0;
  if (seconds < 119) { return decimal(std::max(seconds, 1.0), 0) + " s"; }
  return seconds_text(from_seconds(std::clamp(seconds, 120.0, kYear)));
}

}  // namespace murmur::cli
