#pragma once

#include <cstddef>
#include <functional>

namespace murmur::study {

/// Calls job(0) .. job(count - 1), one per core at a time and in any order, and returns when all
/// are done. Meanwhile this thread calls `on_tick` from time to time with the number of finished
/// jobs. Jobs must not share data or throw.
void on_all_cores(std::size_t count, const std::function<void(std::size_t)>& job,
                  const std::function<void(std::size_t done)>& on_tick);

}  // namespace murmur::study
