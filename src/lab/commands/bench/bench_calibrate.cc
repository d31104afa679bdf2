#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "cli/demo/local_nodes.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/ticker.h"
#include "lab/commands/bench/batch_speeds.h"
#include "lab/commands/bench/bench_calibrate_options.h"
#include "lab/commands/bench/calibration.h"
#include "lab/commands/bench/calibration_jobs.h"
#include "lab/commands/commands.h"
#include "lab/commands/progress.h"

namespace murmur::study {
namespace {

class Calibrator {
 public:
  Calibrator(cli::CommandContext& command, const BenchCalibrateOptions& options,
             cli::LocalNodesPlan plan)
      : command_(command),
        options_(options),
        plan_(std::move(plan)),
        progress_(command.errors) {}

  Result<Calibration> run() {
    const auto nodes = cli::LocalNodes::start(command_.context, plan_);
    if (!nodes) { return nodes.error(); }
    Result<void> done = cli::wait_until_ready(command_, **nodes);
    came_up_ = done.has_value();
    if (done) { done = measure(**nodes); }
    cli::end_nodes(command_, **nodes);
    if (!done) { return done.error(); }
    return result();
  }

  [[nodiscard]] bool came_up() const { return came_up_; }

 private:
  Result<void> measure(const cli::LocalNodes& nodes) {
    progress_.begin({.name = "engine speed",
                     .unit = " measurements",
                     .steps = std::size_t{options_.slots} * options_.rounds});
    const cli::Ticker ticker(command_.context, cli::kTickPeriod,
                             [this] { progress_.show(measured_, doing_); });
    Result<void> done = measure_all(nodes);
    progress_.end();
    return done;
  }

  Result<void> measure_all(const cli::LocalNodes& nodes) {
    CalibrationJobs jobs(command_, nodes);
    const auto numbers = fitting_numbers(jobs, options_.prompt_tokens, options_.answer_tokens);
    if (!numbers) { return numbers.error(); }
    for (std::uint32_t at_a_time = 1; at_a_time <= options_.slots; ++at_a_time) {
      doing_ = std::to_string(at_a_time) + " at a time";
      if (auto done = measure_batch(jobs, at_a_time, *numbers); !done) { return done; }
    }
    return {};
  }

  Result<void> measure_batch(CalibrationJobs& jobs, std::uint32_t at_a_time,
                             std::uint32_t numbers) {
    std::vector<double> prefill;
    std::vector<double> decode;
    for (std::uint32_t round = 0; round < options_.rounds; ++round, ++measured_) {
      const auto marks = jobs.run(at_a_time, numbers, options_.answer_tokens);
      if (!marks) { return marks.error(); }
      const auto speeds = batch_speeds(*marks);
      if (!speeds) { return speeds.error(); }
      prefill.push_back(speeds->prefill_tokens_per_s);
      decode.push_back(speeds->decode_tokens_per_s);
    }
    profile_.prefill_tokens_per_s.push_back(median(std::move(prefill)));
    profile_.decode_tokens_per_s.push_back(median(std::move(decode)));
    return {};
  }

  [[nodiscard]] Calibration result() const {
    return {.model = std::filesystem::path(plan_.sources.front()).filename().string(),
            .threads = plan_.threads,
            .prompt_tokens = options_.prompt_tokens,
            .answer_tokens = options_.answer_tokens,
            .rounds = options_.rounds,
            .profile = profile_};
  }

  cli::CommandContext& command_;
  const BenchCalibrateOptions& options_;
  cli::LocalNodesPlan plan_;
  Progress progress_;
  sim::TokenProfile profile_;
  std::size_t measured_ = 0;
  std::string doing_ = "warming up";
  bool came_up_ = false;
};

Result<cli::LocalNodesPlan> plan_node(const BenchCalibrateOptions& options) {
  std::vector<std::string> models;
  if (!options.model.empty()) { models.push_back(options.model); }
  auto plan = cli::plan_local_nodes(1, models, {});
  if (!plan) { return plan.error(); }
  if (options.threads > 0) { plan->threads = options.threads; }
  plan->repeatable = true;  // cached tokens would not be read
  plan->flags = {"--slots", std::to_string(options.slots)};
  return plan;
}

/// Checks that the file can be written, before anything is measured. Keeps the text of an old one.
Result<void> check_writable(const std::string& path) {
  if (path.empty() || std::ofstream(path, std::ios::app).good()) { return {}; }
  return Error{"--out: cannot write " + path};
}

Result<void> deliver(const BenchCalibrateOptions& options, const Calibration& measured,
                     cli::Output& output) {
  if (options.json) {
    output.write(calibration_json(measured) + "\n");
  } else if (options.out.empty()) {
    output.write(profile_text(measured));
  }
  if (options.out.empty()) { return {}; }
  std::ofstream file(options.out, std::ios::binary | std::ios::trunc);
  file << profile_text(measured) << std::flush;
  if (!file.good()) { return Error{"--out: cannot write " + options.out}; }
  return {};
}

}  // namespace

int bench_calibrate(const cli::CommandLine& line) {
  const Result<BenchCalibrateOptions, cli::Stop> options = parse_bench_calibrate(line);
  if (!options) { return cli::report(options.error()); }
  Result<cli::LocalNodesPlan> plan = plan_node(*options);
  if (!plan) { return cli::report("bench calibrate", plan.error().message, cli::kUsage); }
  if (const auto good = check_writable(options->out); !good) {
    return cli::report("bench calibrate", good.error().message, cli::kUsage);
  }
  cli::CommandContext command;
  Calibrator calibrator(command, *options, *std::move(plan));
  const auto measured = calibrator.run();
  const Result<void> delivered =
      measured ? deliver(*options, *measured, command.output) : Result<void>(measured.error());
  if (command.interrupt.raised()) { return cli::killed_by(command.interrupt.signal()); }
  if (command.output.closed()) { return command.output.exit_code_of_closed(); }
  if (!delivered) {
    return cli::report("bench calibrate", delivered.error().message,
                       calibrator.came_up() ? cli::kFailed : cli::kUsage);
  }
  return cli::kDone;
}

}  // namespace murmur::study
