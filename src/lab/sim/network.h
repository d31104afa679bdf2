#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "lab/sim/distribution.h"

namespace murmur::sim {

/// The properties of every link, one way. It carries datagrams, which may be lost, duplicated and
/// reordered, and streams, which are delayed, throttled and broken.
struct NetworkModel {
  Distribution latency_s = Distribution::constant(0);
  double bytes_per_s = 0;  ///< of one stream; 0: no limit
  // Shares of datagrams, in [0, 1).
  double loss = 0;
  double duplication = 0;
  double reordering = 0;  ///< that take up to ten latencies more
  double breaks = 0;      ///< share of a stream's messages at which its connection breaks instead
  double asymmetry = 1;   ///< factor for the latency from a higher to a lower host
};

/// Returns the profile "lan", "wifi", "wan" or "edge-lte"; nothing for any other name. Its figures
/// are typical round values, not measurements.
[[nodiscard]] std::optional<NetworkModel> network_profile(std::string_view name);

/// The links between hosts.
class Network {
 public:
  Network(const NetworkModel& model, Rng rng) : model_(model), rng_(rng) {}

  /// Whether anything gets from one host to another.
  using Link = std::function<bool(std::size_t from, std::size_t to)>;
  void connect(Link link) { link_ = std::move(link); }
  [[nodiscard]] bool reaches(std::size_t from, std::size_t to) const {
    return !link_ || link_(from, to);
  }

  /// Returns how long each copy of a datagram takes; empty if it is lost.
  [[nodiscard]] std::vector<Duration> datagram(std::size_t from, std::size_t to);
  /// Returns how long a stream's message takes.
  [[nodiscard]] Duration message(std::size_t from, std::size_t to, std::size_t bytes);
  /// Returns whether the connection breaks where the next message would be sent.
  [[nodiscard]] bool breaks();
  [[nodiscard]] bool throttles() const { return model_.bytes_per_s > 0; }

 private:
  [[nodiscard]] Duration latency(std::size_t from, std::size_t to);
  [[nodiscard]] bool happens(double share);

  NetworkModel model_;
  Rng rng_;
  Link link_;
};

}  // namespace murmur::sim
