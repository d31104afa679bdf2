#include "lab/commands/progress.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "cli/terminal/units.h"
#include "engine/core_use.h"

namespace murmur::study {

void Progress::begin(Work work) {
  work_ = std::move(work);
  began_ = Clock::now();
}

void Progress::show(std::size_t done, const std::string& state) {
  done = std::min(done, work_.steps);
  const Duration elapsed = Clock::now() - began_;
  std::string text = cli::bar(done, work_.steps) + " " + std::to_string(done) + " of " +
                     std::to_string(work_.steps) + work_.unit + " after " +
                     cli::seconds_text(elapsed);
  if (done > work_.done) {
    const double per_step_s = to_seconds(elapsed) / static_cast<double>(done - work_.done);
    const Duration left = from_seconds(per_step_s * static_cast<double>(work_.steps - done));
    text += ", about " + cli::seconds_text(left + work_.after) + " left";
  }
  if (!work_.name.empty()) { text += ": " + work_.name; }
  if (!state.empty()) { text += (work_.name.empty() ? ": " : ", ") + state; }
  line_.show(text);
}

namespace {

constexpr std::chrono::milliseconds kTick{100};

}  // namespace

void on_all_cores(std::size_t count, const std::function<void(std::size_t)>& job,
                  const std::function<void(std::size_t done)>& on_tick) {
  std::atomic<std::size_t> next = 0;
  std::mutex mutex;
  std::condition_variable changed;
  std::size_t done = 0;
  const auto work = [&] {
    for (std::size_t i = next++; i < count; i = next++) {
      job(i);
      const std::lock_guard lock(mutex);
      ++done;
      changed.notify_one();
    }
  };
  const std::size_t cores = engine::CoreUse().cores();
  std::vector<std::jthread> threads;
  for (std::size_t i = 0; i < std::min(cores, count); ++i) { threads.emplace_back(work); }
  for (std::size_t said = 0; said < count; on_tick(said)) {
    std::unique_lock lock(mutex);
    changed.wait_for(lock, kTick, [&] { return done > said; });
    said = done;
  }
}

}  // namespace murmur::study
