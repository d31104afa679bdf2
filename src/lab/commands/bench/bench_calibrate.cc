#include "lab/commands/bench/bench_calibrate.h"

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "base/result.h"
#include "base/rng.h"
#include "cli/ask/answer_reader.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/flag_value.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "lab/commands/bench/batch_speeds.h"
#include "lab/commands/bench/calibration.h"
#include "lab/commands/commands.h"
#include "lab/commands/progress.h"
#include "net/http_client.h"
#include "net/task_group.h"

namespace murmur::study {
namespace {

/// Runs several jobs at a time on a node's own model, and records its engine's timings.
class CalibrationJobs {
 public:
  /// `command` and `nodes` must outlive this object. Uses the first node.
  CalibrationJobs(cli::CommandContext& command, const cli::LocalNodes& nodes)
      : command_(command),
        nodes_(nodes) {}

  /// Runs `jobs` simultaneous jobs, and returns the engine's timings when all have ended. Each job
  /// has its own prompt with `numbers` numbers, and an answer of `answer_tokens` tokens.
  [[nodiscard]] Result<std::vector<JobMarks>> run(std::size_t jobs, std::uint32_t numbers,
                                                  std::uint32_t answer_tokens);

 private:
  boost::asio::awaitable<void> ask(net::HttpRequest request, JobMarks& marks);
  [[nodiscard]] net::HttpRequest next_request(std::uint32_t numbers, std::uint32_t answer_tokens);
  void break_off();

  cli::CommandContext& command_;
  const cli::LocalNodes& nodes_;
  Rng rng_{1};  // for the prompts
  std::set<net::HttpClient*> clients_;
  std::string failure_;
};

using Clock = std::chrono::steady_clock;

/// A node sends a sign of life every few seconds, even during a long prompt.
constexpr Duration kJobSilenceMax = std::chrono::minutes(5);

std::string body_of(const std::string& prompt, std::uint32_t answer_tokens) {
  openai::JsonWriter out;
  out.begin_object().member("model", "local").member("stream", true);
  out.key("messages").begin_array().begin_object();
  out.member("role", "user").member("content", prompt).end_object().end_array();
  // llama.cpp's own fields: answers of fixed length, and timings with each piece.
  out.member("max_tokens", answer_tokens).member("ignore_eos", true);
  out.member("timings_per_token", true).end_object();
  return out.take();
}

/// Returns why there is no answer; empty if there is one.
std::string failure_of(const Result<net::HttpResponse>& response, cli::AnswerReader& reader) {
  if (!response) { return response.error().message; }
  if (response->status != 200) { return cli::error_message(response->body); }
  const Result<cli::Answer> answer = reader.finish();
  return answer ? "" : answer.error().message;
}

net::HttpRequest CalibrationJobs::next_request(std::uint32_t numbers, std::uint32_t answer_tokens) {
  std::string prompt;
  for (std::uint32_t i = 0; i < numbers; ++i) {
    prompt += std::to_string(10 + rng_.below(90)) + " ";
  }
  net::HttpRequest request;
  request.method = "POST";
  request.target = "/v1/chat/completions";
  request.headers = {{"Content-Type", "application/json"}, {"Accept", "text/event-stream"}};
  request.body = body_of(prompt + "from small to large?", answer_tokens);
  return request;
}

boost::asio::awaitable<void> CalibrationJobs::ask(net::HttpRequest request, JobMarks& marks) {
  cli::AnswerView view;
  cli::AnswerReader reader(view, [] { return Duration::zero(); });
  net::HttpClient client(command_.context.get_executor(), nodes_.endpoint(0),
                         {.silence = kJobSilenceMax});
  clients_.insert(&client);
  net::HttpClient::OnEvent on_event = [&](std::string_view data) {
    const Duration at = Clock::now().time_since_epoch();
    if (const auto timings = read_engine_timings(data)) { marks.push_back({at, *timings}); }
    return reader.take(data);
  };
  const auto response = co_await client.stream(std::move(request), std::move(on_event));
  clients_.erase(&client);
  if (failure_.empty()) { failure_ = failure_of(response, reader); }
}

void CalibrationJobs::break_off() {
  for (net::HttpClient* const client : clients_) { client->abort(); }
}

Result<std::vector<JobMarks>> CalibrationJobs::run(std::size_t jobs, std::uint32_t numbers,
                                                   std::uint32_t answer_tokens) {
  std::vector<JobMarks> marks(jobs);
  net::TaskGroup tasks(command_.context.get_executor(), net::stop_for_bug);
  for (JobMarks& of_job : marks) { tasks.spawn(ask(next_request(numbers, answer_tokens), of_job)); }
  while (tasks.size() > 0) {
    command_.context.run_one();
    if (command_.broken_off() || !failure_.empty()) { break_off(); }
  }
  if (command_.broken_off()) { return Error{"interrupted"}; }
  if (!failure_.empty()) { return Error{failure_}; }
  return marks;
}

/// Returns how many numbers a prompt of `prompt_tokens` tokens has, found by running jobs. These
/// jobs also warm the engine up, which nodes do not do at their start.
Result<std::uint32_t> fitting_numbers(CalibrationJobs& jobs, std::uint32_t prompt_tokens,
                                      std::uint32_t answer_tokens) {
  constexpr std::uint32_t kFew = 4;
  constexpr std::uint32_t kMore = 12;
  const auto tokens_with = [&](std::uint32_t numbers) -> Result<double> {
    const auto marks = jobs.run(1, numbers, answer_tokens);
    if (!marks) { return marks.error(); }
    if (marks->front().empty()) { return 0.0; }
    return static_cast<double>(marks->front().front().timings.prompt_tokens);
  };
  const auto few = tokens_with(kFew);
  if (!few) { return few.error(); }
  const auto more = tokens_with(kMore);
  if (!more) { return more.error(); }
  if (*more <= *few) { return Error{"the engine does not report how long its answers took"}; }
  const double of_one = (*more - *few) / (kMore - kFew);
  const double missing = std::round((prompt_tokens - *few) / of_one);
  return static_cast<std::uint32_t>(std::max(1.0, kFew + missing));
}

constexpr std::uint32_t kSlotsMax = 256;
constexpr std::uint32_t kPromptTokensMin = 1;     // a prompt has at least the chat template
constexpr std::uint32_t kPromptTokensMax = 4096;  // a node's usual context
constexpr std::uint32_t kAnswerTokensMin = 8;
// So that it fits with the prompt into a node's usual context.
constexpr std::uint32_t kAnswerTokensMax = 1024;
constexpr std::uint32_t kRoundsMax = 1'000'000;
const char* const kBenchCalibrateExample =
    "murmur bench calibrate --model tiny.gguf --out laptop.toml\n"
    "murmur sim --service tokens:laptop.toml --slots 4 --rate 0.05 --horizon 600";

void add_calibrate_flags(cli::Options& options, BenchCalibrateOptions& bench) {
  options.add({"--model", "FILE", "GGUF file to measure; default: the first bundled model"},
              cli::text_into(bench.model));
  options.add({"--slots", "N", "Measure 1 to N jobs at a time"},
              cli::integer_into(bench.slots, 1, kSlotsMax));
  options.add({"--threads", "N", "Engine threads; 0: one for each core"},
              cli::integer_into(bench.threads, 0, 1024));
  options.add({"--prompt-tokens", "N", "Approximate length of a prompt"},
              cli::integer_into(bench.prompt_tokens, kPromptTokensMin, kPromptTokensMax));
  options.add({"--answer-tokens", "N", "Length of an answer"},
              cli::integer_into(bench.answer_tokens, kAnswerTokensMin, kAnswerTokensMax));
  options.add({"--rounds", "N", "Number of measurements; each speed is their median"},
              cli::integer_into(bench.rounds, 1, kRoundsMax));
  options.add({"--out", "FILE", "Write the profile to this file; default: standard output"},
              cli::text_into(bench.out));
  options.add_switch("--json", bench.json, "Print one JSON object instead of the profile");
}

/// Returns the shortest possible answer. Jobs read their prompts one after the other and write
/// meanwhile; the first one must not end before the last one begins to write.
std::uint32_t answer_tokens_least(const BenchCalibrateOptions& bench) {
  constexpr std::uint32_t kReadAtOnce = 256;  // engine/launch.cc
  const std::uint32_t steps = (bench.prompt_tokens + kReadAtOnce - 1) / kReadAtOnce;
  return kAnswerTokensMin + (bench.slots - 1) * steps;
}

}  // namespace

Result<BenchCalibrateOptions, cli::Stop> parse_bench_calibrate(const cli::CommandLine& line) {
  BenchCalibrateOptions bench;
  cli::Options options(
      {"bench calibrate",
       "Measures how fast this device reads prompts and writes answers, with 1 to --slots jobs\n"
       "at a time, and writes the profile that murmur sim reads.",
       "[FLAGS]", kBenchCalibrateExample});
  add_calibrate_flags(options, bench);
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  const std::uint32_t least = answer_tokens_least(bench);
  if (bench.answer_tokens < least) {
    return options.wrong_usage("--answer-tokens must be from " + std::to_string(least) + " to " +
                               std::to_string(kAnswerTokensMax) + ", with --slots " +
                               std::to_string(bench.slots) + " and --prompt-tokens " +
                               std::to_string(bench.prompt_tokens));
  }
  return bench;
}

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
