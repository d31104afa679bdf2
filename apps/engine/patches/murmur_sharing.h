// How the threads of Murmur's kernels share work, on any processor. This file is C++17.
#pragma once

#include <ggml-cpu-impl.h>

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

namespace murmur::products {

using Size = std::int64_t;

/// Up to this size of a step, a token's results have the same bits as if it were alone.
inline constexpr Size kFewTokens = 16;

/// Returns how many parts of this size hold `count` things.
constexpr Size parts(Size count, Size size) { return (count + size - 1) / size; }
constexpr Size up(Size count, Size size) { return parts(count, size) * size; }

/// Returns the operation's scratch memory. It needs 64 bytes more than it uses.
template <class Thing>
Thing* scratch_of(const ggml_compute_params* thread) {
  return reinterpret_cast<Thing*>(up(reinterpret_cast<std::intptr_t>(thread->wdata), 64));
}

/// Calls `use` with a number from 1 to 4 as a constant, so that its sums can stay in registers.
template <class Use>
void with_constant(std::size_t count, Use use) {
  switch (count) {
    case 1: return use(std::integral_constant<int, 1>());
    case 2: return use(std::integral_constant<int, 2>());
    case 3: return use(std::integral_constant<int, 3>());
    default: return use(std::integral_constant<int, 4>());
  }
}

template <class Number>
Number* row_of(const ggml_tensor& it, std::int64_t a, std::int64_t b, std::int64_t c) {
  return reinterpret_cast<Number*>(static_cast<char*>(it.data) + (a * it.nb[1]) + (b * it.nb[2]) +
                                   (c * it.nb[3]));
}
/// Counts the rows through all planes.
inline float* row_at(const ggml_tensor& it, std::int64_t row) {
  return row_of<float>(it, row % it.ne[1], row / it.ne[1] % it.ne[2], row / it.ne[1] / it.ne[2]);
}

/// Returns the beginning and the end of a thread's equal share.
inline auto part_of(const ggml_compute_params* thread, std::int64_t count) {
  return std::pair(count * thread->ith / thread->nth, count * (thread->ith + 1) / thread->nth);
}

/// Waits for all threads, which may then call share() once.
inline void meet(const ggml_compute_params* thread) {
  if (thread->ith == 0) { ggml_threadpool_chunk_set(thread->threadpool, thread->nth); }
  ggml_barrier(thread->threadpool);
}

/// A quicker core takes more of the parts. They shrink, so that all threads end together.
template <class Work>
void share(const ggml_compute_params* thread, std::size_t count, Work work) {
  const std::size_t all = 6 * thread->nth;
  const auto start_of = [&](std::size_t part) {
    return count - (count * (all - part) * (all - part) / (all * all));
  };
  for (std::size_t part = thread->ith; part < all;
       part = ggml_threadpool_chunk_add(thread->threadpool, 1)) {
    for (std::size_t i = start_of(part), end = start_of(part + 1); i < end; ++i) { work(i); }
  }
}

/// The same for tasks that are few and unequal. The threads take one at a time, the last first.
template <class Work>
void take_turns(const ggml_compute_params* thread, Size count, Work work) {
  for (Size turn = thread->ith; turn < count;
       turn = ggml_threadpool_chunk_add(thread->threadpool, 1)) {
    work(count - 1 - turn);
  }
}

}  // namespace murmur::products
