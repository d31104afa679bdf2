#pragma once

#include <atomic>
#include <memory>

namespace murmur::platform {

/// Keeps the device from going to sleep by itself, until the result or this process ends. Does
/// nothing where the system cannot or refuses. A thread may hold one, and must end it itself.
[[nodiscard]] std::shared_ptr<void> stay_awake();

/// Returns whether the device draws on a battery of its own; false if that is not known.
[[nodiscard]] bool runs_on_battery();

/// Any thread sets it at each step of work that is no job of the node's core. The node clears it,
/// and stays awake for a while.
inline std::atomic<bool> has_worked = false;

}  // namespace murmur::platform
