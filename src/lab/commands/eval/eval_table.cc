#include "lab/commands/eval/eval_table.h"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"
#include "lab/commands/eval/ungraded_text.h"

namespace murmur::study {
namespace {

using Align = cli::Table::Align;

std::string percent(double share) { return cli::decimal(100 * share, 1); }

/// Returns "71.2 [67.1 .. 75.0]".
std::string interval(const std::optional<Interval>& estimate, const char* sign = "") {
  if (!estimate) { return "-"; }
  const char* const plus = *sign != '\0' && estimate->mean >= 0 ? sign : "";
  return plus + percent(estimate->mean) + " [" + percent(estimate->low) + " .. " +
         percent(estimate->high) + "]";
}

std::string mean(const std::optional<Interval>& estimate) {
  return estimate ? percent(estimate->mean) : "-";
}

std::string path_counts(const eval::SettingSummary& setting) {
  std::string text;
  for (const auto& [path, count] : setting.paths) {
    text += (text.empty() ? "" : ", ") + path + " " + std::to_string(count);
  }
  if (setting.failed > 0) { text += ", failed " + std::to_string(setting.failed); }
  return text;
}

std::string members_table(const eval::Summary& summary, std::size_t columns) {
  cli::Table table({{"node"}, {"model"}, {"alone, % [95%]", Align::Right}});
  for (const eval::MemberSummary& member : summary.members) {
    table.add({member.node, member.model, interval(member.accuracy)});
  }
  std::string text = table.render(columns);
  if (!summary.best_member) { return text; }
  const eval::MemberSummary& best = summary.members[*summary.best_member];
  cli::Table baselines({{"for comparison"}, {"% [95%]", Align::Right}});
  baselines.add({"best member: " + best.node, interval(best.accuracy)});
  baselines.add({"any of them right", interval(summary.any_right.accuracy)});
  baselines.add({"plain vote", interval(summary.plain_vote.accuracy)});
  return text + "\n" + baselines.render(columns);
}

/// Returns "auto M=1,k=3", or "M=0" without layers, which is the same for every plan.
std::string setting_name(const eval::Setting& setting) {
  return setting.layers == 0 ? "M=0" : to_string(setting);
}

std::string settings_table(const eval::Summary& summary, std::size_t columns) {
  cli::Table table({{"setting"},
                    {"% [95%]", Align::Right},
                    {"over best member", Align::Right},
                    {"best as often", Align::Right},
                    {"latency", Align::Right},
                    {"queue", Align::Right},
                    {"tokens", Align::Right},
                    {"bytes", Align::Right},
                    {"answers by"}});
  const auto asked = static_cast<double>(summary.questions * summary.repeats);
  for (const eval::SettingSummary& setting : summary.settings) {
    const auto bytes = static_cast<double>(setting.bytes) / asked;
    const char* const meaning = setting.setting.layers == 0 ? " (asks no others)" : "";
    table.add({setting_name(setting.setting) + meaning, interval(setting.accuracy),
               interval(setting.over_best_member, "+"), mean(setting.best_asked_as_often),
               cli::seconds_text(from_seconds(setting.latency_mean_s)),
               cli::decimal(setting.queue_mean, 2),
               cli::decimal(static_cast<double>(setting.tokens) / asked, 0),
               cli::bytes_text(static_cast<std::uint64_t>(bytes)), path_counts(setting)});
  }
  return table.render(columns);
}

/// Returns a row for each setting and asked node.
std::string replays_table(const eval::Summary& summary, std::size_t columns) {
  cli::Table table({{"setting"},
                    {"asked"},
                    {"% [95%]", Align::Right},
                    {"over best member", Align::Right},
                    {"best as often", Align::Right},
                    {"latency", Align::Right},
                    {"texts", Align::Right},
                    {"answers by"}});
  for (const eval::SettingSummary& setting : summary.settings) {
    const bool timed = setting.latency_mean_s > 0;
    const double texts =
        static_cast<double>(setting.texts) / static_cast<double>(summary.questions);
    table.add({setting_name(setting.setting), setting.asked, interval(setting.accuracy),
               interval(setting.over_best_member, "+"), mean(setting.best_asked_as_often),
               timed ? cli::seconds_text(from_seconds(setting.latency_mean_s)) : "-",
               cli::decimal(texts, 1), path_counts(setting)});
  }
  return table.render(columns);
}

/// Returns the accuracy in each skill: of each member, and what the baselines reach. With real
/// nodes, also of each setting.
std::string skills_table(const eval::Summary& summary, std::size_t columns, bool with_settings) {
  const std::size_t settings = with_settings ? summary.settings.size() : 0;
  std::vector<cli::Table::Column> heads{{"skill, %"}};
  for (const auto& member : summary.members) { heads.push_back({member.node, Align::Right}); }
  for (std::size_t i = 0; i < settings; ++i) {
    heads.push_back({setting_name(summary.settings[i].setting), Align::Right});
  }
  heads.push_back({"any right", Align::Right});
  heads.push_back({"plain vote", Align::Right});
  cli::Table table(std::move(heads));
  for (const auto& [skill, share] : summary.members.front().by_skill) {
    std::vector<std::string> cells{skill};
    const auto add = [&cells, &name = skill](const std::map<std::string, double>& by_skill) {
      cells.push_back(cli::decimal(100 * by_skill.at(name), 0));
    };
    for (const auto& member : summary.members) { add(member.by_skill); }
    for (std::size_t i = 0; i < settings; ++i) { add(summary.settings[i].by_skill); }
    add(summary.any_right.by_skill);
    add(summary.plain_vote.by_skill);
    table.add(cells);
  }
  return table.render(columns);
}

/// Returns how each setting compares with the best member of each skill: a row for each skill and
/// asked node, and a column for each setting.
std::string differences_table(const eval::Summary& summary, std::size_t columns) {
  std::vector<cli::Table::Column> heads{{"over best in skill"}, {"asked"}};
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> rows;
  for (const auto& setting : summary.settings) {
    const std::string name = setting_name(setting.setting);
    if (heads.back().heading != name) { heads.push_back({name, Align::Right}); }
    const std::string asked = setting.asked.empty() ? "each in turn" : setting.asked;
    for (const auto& [skill, over] : setting.over_best_by_skill) {
      rows[{skill, asked}].push_back(interval(over, "+"));
    }
  }
  cli::Table table(std::move(heads));
  for (auto& [row, cells] : rows) {
    cells.insert(cells.begin(), {row.first, row.second});
    table.add(cells);
  }
  return table.render(columns);
}

std::string skills_text(const eval::Summary& summary, std::size_t columns, bool with_settings) {
  if (summary.members.front().by_skill.empty()) { return {}; }
  const std::string text = "\n" + skills_table(summary, columns, with_settings);
  const bool several = summary.members.front().by_skill.size() > 1;
  return several ? text + "\n" + differences_table(summary, columns) : text;
}

/// Returns lines about proposals and settings that are missing in the tables.
std::string missing_text(const eval::Summary& summary) {
  std::string text;
  for (const eval::SettingSummary& setting : summary.settings) {
    if (setting.missing_proposals == 0) { continue; }
    text += "\n" + setting_name(setting.setting) + ": " +
            std::to_string(setting.missing_proposals) +
            " proposals are missing, so the same seed may give other answers.\n";
  }
  if (summary.also_recorded.empty()) { return text; }
  text +=
      "\nThe folder has more settings. To compare them, name them in --plan and --sweep (or "
      "--samples, --aggregator):\n";
  for (const eval::Setting& setting : summary.also_recorded) { text += to_string(setting) + "\n"; }
  return text;
}

}  // namespace

std::string eval_table(const eval::Summary& summary, std::size_t columns) {
  std::string text = std::to_string(summary.questions) + " questions";
  if (summary.repeats > 1) { text += ", each " + std::to_string(summary.repeats) + " times"; }
  text += "; latency, queue, tokens and bytes are per question\n" +
          ungraded_text(summary.ungraded, summary.graded) + "\n";
  text += members_table(summary, columns) +
          "\nEach question to one node in turn, which asks k others in each of M layers:\n\n" +
          settings_table(summary, columns);
  return text + skills_text(summary, columns, true) + missing_text(summary);
}

std::string replay_table(const eval::Summary& summary, std::size_t columns) {
  return std::to_string(summary.questions) + " questions, each to every node\n" +
         ungraded_text(summary.ungraded, summary.graded) + "\n" + members_table(summary, columns) +
         "\n" + replays_table(summary, columns) + skills_text(summary, columns, false);
}

}  // namespace murmur::study
