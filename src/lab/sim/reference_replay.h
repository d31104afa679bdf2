#pragma once

#include <cstddef>
#include <vector>

#include "base/time.h"

namespace murmur::sim {

/// A prompt with all random choices drawn beforehand, as in the paper's code.
struct ReferencePrompt {
  Instant at;
  /// The devices that serve each layer. The last layer is the aggregation, on the user's own
  /// device. Requires at least one layer, and in each at least one device, none twice.
  std::vector<std::vector<std::size_t>> layers;
};

/// Queues are means over the devices. They count jobs that wait, not the one that is served.
struct ReferenceReport {
  Duration latency_mean{0};
  double queue_mean = 0;  ///< as the reference counts it, see below
  // The same run, counted better step by step.
  double queue_by_latest_end = 0;  ///< as above, but divided by the end of the latest prompt
  double queue_complete = 0;       ///< and with the layers that the reference overlooks
  double waiting_mean = 0;         ///< jobs that wait, averaged over all of that time
};

/// Replays prompts through FCFS queues with a constant service time for each device. It counts like
/// the program that belongs to the paper (github.com/purbeshmitra/distributed_moa, dmoa.py, its
/// last part), in our own words:
/// - Layers wait in order of arrival, and are served in that order. A device starts at its own
/// clock or at the arrival, whichever is later. A layer ends with its slowest device; then the
/// prompt arrives again, with its next layer.
/// - At the end of each service, the device's queue is counted: the waiting layers that have
/// arrived by then and include this device. This overlooks next layers that have also arrived by
/// then, but belong to prompts that come later in this order, and so are not known yet.
/// - Each count is weighted by the service time. The sum over the devices is divided by their
/// number and by the end of the prompt that was finished last in this order, which need not be the
/// latest end.
/// Requires prompts in order of arrival, and service times > 0.
[[nodiscard]] ReferenceReport replay_as_reference(const std::vector<ReferencePrompt>& prompts,
                                                  const std::vector<Duration>& service_times);

}  // namespace murmur::sim
