#include "node/wire/load.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "base/big_endian.h"
#include "base/numbers.h"

namespace murmur::wire {
namespace {

constexpr std::uint32_t kWaitMsMax = kWaitEstimateMax / 1ms;
constexpr std::uint32_t kHundredthsMax = 65'535;

/// The numbers as both forms carry them.
struct Figures {
  std::uint32_t waiting = 0;
  std::uint32_t running = 0;
  std::uint32_t free_slots = 0;
  std::uint32_t wait_ms = 0;
  std::uint32_t rho_hundredths = 0;
};

Figures figures_of(const Load& load) {
  const auto wait_ms = std::chrono::ceil<std::chrono::milliseconds>(
      std::clamp(load.wait_estimate, Duration::zero(), kWaitEstimateMax));
  // Not std::clamp: this way not-a-number becomes 0 too, which means unknown.
  const double rho = load.offered_load > 0 ? std::min(load.offered_load, kOfferedLoadMax) : 0;
  return {.waiting = std::min(load.waiting, kLoadJobsMax),
          .running = std::min(load.running, kLoadJobsMax),
          .free_slots = std::min(load.free_slots, kLoadJobsMax),
          .wait_ms = static_cast<std::uint32_t>(wait_ms.count()),
          .rho_hundredths = static_cast<std::uint32_t>(std::lround(rho * 100))};
}

Load load_of(const Figures& figures) {
  return {.waiting = figures.waiting,
          .running = figures.running,
          .free_slots = figures.free_slots,
          .wait_estimate = std::chrono::milliseconds(figures.wait_ms),
          .offered_load = static_cast<double>(figures.rho_hundredths) / 100};
}

/// Removes "name=number" and the separator after it from the front of `rest`. Returns false if
/// something else is there.
bool take(std::string_view& rest, std::string_view name, std::uint32_t max, std::uint32_t& into,
          std::string_view separator) {
  if (!rest.starts_with(name)) { return false; }
  rest.remove_prefix(name.size());
  const auto number = take_leading<std::uint32_t>(rest);
  if (!number || *number > max) { return false; }
  into = *number;
  if (!rest.starts_with(separator)) { return false; }
  rest.remove_prefix(separator.size());
  return true;
}

/// Reads "rho=0.43", always with two decimals. Nothing may follow.
bool take_rho(std::string_view& rest, std::uint32_t& hundredths) {
  std::uint32_t whole = 0;
  std::uint32_t fraction = 0;
  if (!take(rest, "rho=", kHundredthsMax / 100, whole, ".")) { return false; }
  if (rest.size() != 2 || !take(rest, "", 99, fraction, "") || !rest.empty()) { return false; }
  hundredths = whole * 100 + fraction;
  return hundredths <= kHundredthsMax;
}

std::uint32_t get(std::string_view& in, std::size_t bytes) {
  const auto value = static_cast<std::uint32_t>(from_big_endian(in.substr(0, bytes)));
  in.remove_prefix(bytes);
  return value;
}

}  // namespace

Load after_a_job(Load load) {
  if (load.waiting > 0) {
    load.wait_estimate = load.wait_estimate * load.waiting / (load.waiting + 1);
    --load.waiting;
  } else if (load.running > 0) {
    --load.running;
    ++load.free_slots;
    load.wait_estimate = Duration::zero();
  }
  return load;
}

std::string to_header(const Load& load) {
  const Figures figures = figures_of(load);
  std::array<char, 96> text{};
  std::snprintf(text.data(), text.size(),
                "waiting=%u, running=%u, free=%u, wait-ms=%u, rho=%u.%02u", figures.waiting,
                figures.running, figures.free_slots, figures.wait_ms, figures.rho_hundredths / 100,
                figures.rho_hundredths % 100);
  return text.data();
}

Result<Load> parse_load_header(std::string_view value) {
  const auto wrong = [](std::string_view part) {
    return Error{std::string(kLoadHeader) + ": wrong at " + std::string(part)};
  };
  Figures figures;
  if (!take(value, "waiting=", kLoadJobsMax, figures.waiting, ", ")) { return wrong("waiting"); }
  if (!take(value, "running=", kLoadJobsMax, figures.running, ", ")) { return wrong("running"); }
  if (!take(value, "free=", kLoadJobsMax, figures.free_slots, ", ")) { return wrong("free"); }
  if (!take(value, "wait-ms=", kWaitMsMax, figures.wait_ms, ", ")) { return wrong("wait-ms"); }
  if (!take_rho(value, figures.rho_hundredths)) { return wrong("rho"); }
  return load_of(figures);
}

std::string encode_load(const Load& load) {
  const Figures figures = figures_of(load);
  std::string out(1, kLoadVersion);
  append_big_endian(figures.waiting, 2, out);
  append_big_endian(figures.running, 2, out);
  append_big_endian(figures.free_slots, 2, out);
  append_big_endian(figures.wait_ms, 4, out);
  append_big_endian(figures.rho_hundredths, 2, out);
  return out;
}

std::optional<Load> decode_load(std::string_view bytes) {
  if (bytes.size() < kLoadBytes || bytes.front() != kLoadVersion) { return std::nullopt; }
  bytes.remove_prefix(1);
  Figures figures;
  figures.waiting = get(bytes, 2);
  figures.running = get(bytes, 2);
  figures.free_slots = get(bytes, 2);
  figures.wait_ms = std::min(get(bytes, 4), kWaitMsMax);
  figures.rho_hundredths = get(bytes, 2);
  return load_of(figures);
}

std::string encode_chats(const std::vector<std::uint32_t>& keys) {
  std::string out;
  for (const std::uint32_t key : keys) { append_big_endian(key, 4, out); }
  return out;
}

std::vector<std::uint32_t> chats_after_load(std::string_view bytes) {
  std::vector<std::uint32_t> keys;
  bytes.remove_prefix(std::min(kLoadBytes, bytes.size()));
  while (bytes.size() >= 4) { keys.push_back(get(bytes, 4)); }
  return keys;
}

}  // namespace murmur::wire
