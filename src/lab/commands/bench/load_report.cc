#include "lab/commands/bench/load_report.h"

#include <cmath>
#include <cstdio>

#include "api/json/json_writer.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"
#include "lab/commands/interval_text.h"

namespace murmur::study {
namespace {

using openai::JsonWriter;

void write_growth(JsonWriter& out, const sim::GrowthTest& test) {
  write_signed_interval(out, "growth_per_s", test.growth);
  out.key("bounded");
  switch (test.verdict) {
    case sim::Boundedness::Bounded: out.value(true); break;
    case sim::Boundedness::Growing: out.value(false); break;
    case sim::Boundedness::Unclear: out.null(); break;
  }
}

void write_figures(JsonWriter& out, const sim::LoadFigures& figures,
                   const sim::GrowthTest& growth) {
  out.member("prompts", figures.prompts).member("answered", figures.answered);
  out.member("rho_measured", figures.offered_load);
  write_interval(out, "utilisation", figures.measured_load);
  write_interval(out, "mean_queue", figures.queue);
  out.member("mean_open_prompts", figures.prompts_in_system);
  write_interval(out, "mean_latency_s", figures.latency_s);
  write_interval(out, "latency_p50_s", figures.latency_p50_s);
  write_interval(out, "latency_p99_s", figures.latency_p99_s);
  write_growth(out, growth);
}

void write_counts(JsonWriter& out, const LoadResult& result) {
  const LoadCounts& counts = result.counts;
  out.key("counts").begin_object();
  out.member("asked", counts.asked).member("answered", counts.answered);
  out.member("refused", counts.refused).member("failed", counts.failed);
  out.member("unfinished", counts.unfinished).member("failure", counts.failure);
  out.member("generations", counts.generations);
  out.member("left_in_queues", counts.left_in_queues);
  out.member("late_max_ms", to_milliseconds(counts.late_max)).end_object();
}

void write_spread(JsonWriter& out, const sim::LoadSpread& spread) {
  out.key("simulated_seeds").begin_object();
  out.member("runs", spread.runs);
  out.member("rho_measured", spread.offered_load);
  write_interval(out, "utilisation", spread.measured_load);
  write_interval(out, "mean_queue", spread.queue);
  write_interval(out, "mean_open_prompts", spread.prompts_in_system);
  write_interval(out, "mean_latency_s", spread.latency_s);
  write_interval(out, "latency_p50_s", spread.latency_p50_s);
  write_interval(out, "latency_p99_s", spread.latency_p99_s);
  write_growth(out, spread.growth);
  out.end_object();
}

void write_result(JsonWriter& out, const LoadResult& result) {
  out.begin_object().member("rho", result.rho);
  out.member("arrival_rate_per_s", result.plan.arrival_rate_per_s);
  out.member("service_mean_s", result.service_mean_s);
  out.key("real").begin_object().member("service_mean_s", result.real_service_mean_s);
  write_figures(out, result.real, result.real_growth);
  write_counts(out, result);
  out.end_object();
  out.key("simulated").begin_object();
  write_figures(out, result.simulated, result.simulated_growth);
  out.end_object();
  write_spread(out, result.simulated_seeds);
  out.end_object();
}

}  // namespace

std::string load_json(const BenchLoadOptions& options, const std::vector<LoadResult>& results) {
  JsonWriter out;
  out.begin_object().member("nodes", options.nodes).member("layers", options.layers);
  out.member("fan_out", options.fan_out);
  out.member("service", options.scripted() ? options.service_text : "models");
  out.member("horizon_s", to_seconds(options.horizon));
  out.member("warmup_s", to_seconds(options.warmup)).member("seed", options.seed);
  out.key("loads").begin_array();
  for (const LoadResult& result : results) { write_result(out, result); }
  out.end_array().end_object();
  return out.take();
}

namespace {

using Align = cli::Table::Align;

/// Returns "5.48 [5.13 .. 5.84]".
std::string load_interval(const Interval& of, int digits) {
  if (std::isinf(of.high)) { return cli::decimal(of.mean, digits); }
  return cli::decimal(of.mean, digits) + " [" + cli::decimal(of.low, digits) + " .. " +
         cli::decimal(of.high, digits) + "]";
}

std::string time(double seconds) { return cli::decimal(seconds, 2) + " s"; }

void add_run(const std::string& rho, const char* who, const sim::LoadFigures& figures,
             const sim::GrowthTest& growth, cli::Table& table) {
  table.add({rho, who, cli::decimal(figures.offered_load, 3),
             cli::decimal(figures.measured_load.mean, 3),
             load_interval(not_negative(figures.queue), 2),
             cli::decimal(figures.prompts_in_system, 2), time(figures.latency_s.mean),
             time(figures.latency_p50_s.mean), time(figures.latency_p99_s.mean),
             load_interval(growth.growth, 2), std::string(to_string(growth.verdict))});
}

void add_spread(const std::string& rho, const sim::LoadSpread& spread, cli::Table& table) {
  table.add({rho, "simulated, " + std::to_string(spread.runs) + " seeds",
             cli::decimal(spread.offered_load, 3), cli::decimal(spread.measured_load.mean, 3),
             load_interval(not_negative(spread.queue), 2),
             cli::decimal(spread.prompts_in_system.mean, 2), time(spread.latency_s.mean),
             time(spread.latency_p50_s.mean), time(spread.latency_p99_s.mean),
             load_interval(spread.growth.growth, 2),
             std::string(to_string(spread.growth.verdict))});
}

/// Returns the counts on which the table is based.
std::string accounts(const LoadResult& result) {
  const LoadCounts& counts = result.counts;
  std::string text = "rho " + cli::decimal(result.rho, 2) + ": " +
                     cli::decimal(result.plan.arrival_rate_per_s, 4) +
                     " prompts per second from each user; " + std::to_string(counts.asked) +
                     " asked, " + std::to_string(counts.answered) + " answered, " +
                     std::to_string(counts.refused) + " refused, " + std::to_string(counts.failed) +
                     " failed, " + std::to_string(counts.unfinished) + " unfinished;\n          " +
                     std::to_string(counts.generations) + " generations of " +
                     cli::decimal(1000 * result.real_service_mean_s, 2) + " ms, " +
                     std::to_string(counts.left_in_queues) + " left in the queues, sent at most " +
                     cli::seconds_text(counts.late_max) + " late\n";
  if (!counts.failure.empty()) {
    text += "          the first that failed: " + counts.failure + "\n";
  }
  return text;
}

}  // namespace

std::string load_table(const BenchLoadOptions& options, const std::vector<LoadResult>& results,
                       std::size_t columns) {
  std::string text = std::to_string(options.nodes) + " nodes, M=" + std::to_string(options.layers) +
                     ", k=" + std::to_string(options.fan_out) + ", service " +
                     (options.scripted() ? options.service_text : "of models") + ", " +
                     cli::seconds_text(options.horizon) + " with " +
                     cli::seconds_text(options.warmup) + " of warm-up\n\n";
  cli::Table table({{"rho"},
                    {"who"},
                    {"came", Align::Right},
                    {"done", Align::Right},
                    {"jobs per queue [95%]", Align::Right},
                    {"prompts", Align::Right},
                    {"latency", Align::Right},
                    {"p50", Align::Right},
                    {"p99", Align::Right},
                    {"growth per s [95%]", Align::Right},
                    {"queues"}});
  for (const LoadResult& result : results) {
    const std::string rho = cli::decimal(result.rho, 2);
    add_run(rho, "processes", result.real, result.real_growth, table);
    add_run(rho, "simulated, same arrivals", result.simulated, result.simulated_growth, table);
    add_spread(rho, result.simulated_seeds, table);
  }
  text += table.render(columns) + "\n";
  for (const LoadResult& result : results) { text += accounts(result); }
  return text;
}

}  // namespace murmur::study
