#include "lab/commands/ruler/ruler_report.h"

#include "api/json/json_writer.h"
#include "cli/terminal/table.h"
#include "cli/terminal/text_width.h"
#include "cli/terminal/units.h"

namespace murmur::study {
namespace {

using Align = cli::Table::Align;

std::string ruler_points(double share, int digits = 1) { return cli::decimal(100 * share, digits); }

std::string length_table(const RulerReport& report, std::size_t columns) {
  cli::Table table({{"system"},
                    {"tokens", Align::Right},
                    {"score", Align::Right},
                    {"95% interval", Align::Right},
                    {"time", Align::Right},
                    {"refused", Align::Right},
                    {"failed", Align::Right}});
  for (const eval::RulerSystem& system : report.systems) {
    for (const eval::RulerRow& row : system.rows) {
      table.add({eval::ruler_label(system.name), std::to_string(row.length),
                 ruler_points(row.score.mean),
                 ruler_points(row.score.low) + " .. " + ruler_points(row.score.high),
                 row.seconds > 0 ? cli::seconds_text(from_seconds(row.seconds)) : "-",
                 std::to_string(row.refused), std::to_string(row.failed)});
    }
  }
  return table.render(columns);
}

std::string task_table(const eval::RulerDesign& design, const eval::RulerSystem& system,
                       std::size_t columns) {
  std::vector<cli::Table::Column> headings{{eval::ruler_label(system.name)}};
  for (const std::uint32_t length : design.lengths) {
    headings.push_back({std::to_string(length), Align::Right});
  }
  cli::Table table(headings);
  for (std::size_t task = 0; task < design.tasks.size(); ++task) {
    std::vector<std::string> cells{std::string(design.tasks[task]->name)};
    for (const eval::RulerRow& row : system.rows) {
      cells.push_back(ruler_points(row.by_task[task].mean, 0));
    }
    table.add(cells);
  }
  return table.render(columns);
}

std::string effective_text(const eval::RulerSystem& system) {
  if (!system.effective_length) { return "none of these lengths"; }
  const bool is_longest = system.effective_length == system.rows.back().length;
  return std::to_string(*system.effective_length) + " tokens" + (is_longest ? " or more" : "");
}

void write_ruler_score(openai::JsonWriter& out, const Interval& score) {
  out.member("score", score.mean).member("ci_low", score.low).member("ci_high", score.high);
}

void write_ruler_row(openai::JsonWriter& out, const eval::RulerDesign& design,
                     const eval::RulerRow& row) {
  out.begin_object().member("length", row.length);
  write_ruler_score(out, row.score);
  out.key("latency_mean_s");
  row.seconds > 0 ? out.value(row.seconds) : out.null();
  out.member("refused", std::uint64_t{row.refused}).member("failed", std::uint64_t{row.failed});
  out.key("by_task").begin_object();
  for (std::size_t task = 0; task < design.tasks.size(); ++task) {
    write_ruler_score(out.key(design.tasks[task]->name).begin_object(), row.by_task[task]);
    out.end_object();
  }
  out.end_object().end_object();
}

}  // namespace

std::string ruler_tables(const RulerReport& report, std::size_t columns) {
  std::string text = cli::one_line("RULER with " + report.subject) +
                     "; samples of each task: " + std::to_string(report.design.samples) + "\n\n";
  for (const eval::RulerSystem& system : report.systems) {
    text += task_table(report.design, system, columns) + "\n";
  }
  text += length_table(report, columns) + "\n";
  text += "A text beyond the model's context is refused, not truncated, and scores 0.\n";
  text += "Effective length, the largest with a score above " +
          ruler_points(eval::kRulerThreshold) + ":\n";
  for (const eval::RulerSystem& system : report.systems) {
    text += "  " + eval::ruler_label(system.name) + ": " + effective_text(system) + "\n";
  }
  return text;
}

std::string ruler_json(const RulerReport& report) {
  openai::JsonWriter out;
  out.begin_object().member("subject", report.subject).member("samples", report.design.samples);
  out.member("threshold", eval::kRulerThreshold).key("systems").begin_array();
  for (const eval::RulerSystem& system : report.systems) {
    out.begin_object().member("plan", system.name).key("effective_length");
    system.effective_length ? out.value(*system.effective_length) : out.null();
    out.key("lengths").begin_array();
    for (const eval::RulerRow& row : system.rows) { write_ruler_row(out, report.design, row); }
    out.end_array().end_object();
  }
  out.end_array().end_object();
  return out.take();
}

}  // namespace murmur::study
