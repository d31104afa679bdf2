#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "api/json/json_writer.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "cli/terminal/ticker.h"
#include "cli/terminal/units.h"
#include "lab/commands/commands.h"
#include "lab/commands/progress.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_swarm_options.h"
#include "lab/commands/sim/sim_violation.h"
#include "lab/sim/swarm.h"

namespace murmur::study {
namespace {

using Clock = std::chrono::steady_clock;

struct Found {
  std::uint64_t seed;
  sim::Violation violation;
};

std::string life_command(std::uint64_t seed) {
  return "murmur sim --scenario swarm --seed " + std::to_string(seed);
}

/// Describes the thread's current run. If a node's assertion stops the process, this shows which
/// run it was.
thread_local char current_life[96];

void on_abort(int /*signal*/) {
  const std::string_view life(static_cast<const char*>(current_life));
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, life.data(), life.size());
}

/// Runs the seeds on the requested number of threads; each run stays on one thread.
class Swarm {
 public:
  explicit Swarm(const SimSwarmOptions& asked) : asked_(asked), next_(asked.first_seed) {}

  /// Returns when all runs have ended.
  void live() {
    std::vector<std::thread> threads;
    const std::size_t count = std::min<std::uint64_t>(asked_.jobs, asked_.seeds);
    threads.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      threads.emplace_back([this] { live_some(); });
    }
    watch();
    for (std::thread& thread : threads) { thread.join(); }
    std::ranges::sort(found_, {}, &Found::seed);
  }

  // Valid afterwards.
  [[nodiscard]] const std::vector<Found>& found() const { return found_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  void live_some() {
    for (;;) {
      const std::uint64_t seed = next_++;
      if (seed - asked_.first_seed >= asked_.seeds) { return; }
      const std::string line = life_command(seed) + "  # it stopped the process\n";
      line.copy(static_cast<char*>(current_life), sizeof current_life - 1);
      const sim::SwarmLife life = sim::live_checked(sim::draw_swarm(seed));
      const std::scoped_lock lock(mutex_);
      ++done_;
      events_ += life.events;
      if (life.violation) { found_.push_back({seed, *life.violation}); }
      changed_.notify_one();
    }
  }

  /// Shows the progress, and each violation as it is found.
  void watch() {
    cli::Output errors(STDERR_FILENO);
    Progress progress(errors);
    progress.begin({.unit = " seeds", .steps = asked_.seeds});
    std::size_t said = 0;
    std::unique_lock lock(mutex_);
    do {
      changed_.wait_for(lock, cli::kTickPeriod);
      for (; said < found_.size(); ++said) { progress.say(line_of(found_[said])); }
      progress.show(done_);
    } while (done_ < asked_.seeds);
  }

  static std::string line_of(const Found& found) {
    return violation_text({"--scenario", std::string(kSwarmScenario)}, found.seed, found.violation);
  }

  SimSwarmOptions asked_;
  std::atomic<std::uint64_t> next_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // Protected by the mutex.
  std::uint64_t done_ = 0;
  std::uint64_t events_ = 0;
  std::vector<Found> found_;
};

std::string swarm_json(const SimSwarmOptions& asked, const Swarm& swarm, Duration took) {
  openai::JsonWriter out;
  out.begin_object().member("seeds", asked.seeds).member("first_seed", asked.first_seed);
  out.member("events", swarm.events()).member("took_s", to_seconds(took));
  out.key("violations").begin_array();
  for (const Found& found : swarm.found()) {
    const sim::Violation& violation = found.violation;
    out.begin_object().member("seed", found.seed);
    out.member("at_s", to_seconds(violation.at.since_start()));
    out.member("checker", violation.checker).member("what", violation.what);
    const cli::CommandLine line{"--scenario", std::string(kSwarmScenario)};
    out.member("command", reproduction(line, found.seed, violation.at)).end_object();
  }
  out.end_array().end_object();
  return out.take();
}

std::string swarm_text(const SimSwarmOptions& asked, const Swarm& swarm, Duration took) {
  const std::size_t broken = swarm.found().size();
  return std::to_string(asked.seeds) + " simulations, " + std::to_string(swarm.events()) +
         " events, each run twice in " + cli::seconds_text(took) + ": " +
         (broken == 0 ? "every guarantee held" : std::to_string(broken) + " broke a guarantee") +
         "\n";
}

}  // namespace

int sim_swarm_command(const cli::CommandLine& line) {
  const Result<SimSwarmOptions, cli::Stop> asked = parse_sim_swarm(line);
  if (!asked) { return cli::report(asked.error()); }
  std::signal(SIGABRT, on_abort);
  const Clock::time_point began = Clock::now();
  Swarm swarm(*asked);
  swarm.live();
  const Duration took = Clock::now() - began;
  cli::Output output(STDOUT_FILENO);
  output.write(asked->json ? swarm_json(*asked, swarm, took) + "\n"
                           : swarm_text(*asked, swarm, took));
  if (output.closed()) { return output.exit_code_of_closed(); }
  return swarm.found().empty() ? cli::kDone : cli::kFailed;
}

}  // namespace murmur::study
