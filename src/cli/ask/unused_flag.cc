#include "cli/ask/unused_flag.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "api/chat/plan_options.h"
#include "base/assert.h"

namespace murmur::cli {
namespace {

/// The flag for a field of the API's `murmur` object.
struct PlanFlag {
  std::string_view field;
  std::string_view name;
  void (*unset)(Question& question);
};

constexpr std::array<PlanFlag, 6> kPlanFlags{{
    {"layers", "layers", [](Question& it) { it.layers.reset(); }},
    {"fan_out", "fan-out", [](Question& it) { it.fan_out.reset(); }},
    {"choice", "choose", [](Question& it) { it.choice.clear(); }},
    {"samples", "samples", [](Question& it) { it.samples.reset(); }},
    {"aggregator", "aggregator", [](Question& it) { it.aggregator.clear(); }},
    {"supervisor", "supervisor", [](Question& it) { it.supervisor.clear(); }},
}};

moa::Plan plan_of(const Question& question) {
  moa::Plan plan;
  // "local" is no strategy; it takes the same flags as the default one.
  plan.strategy.name = question.plan;
  plan.strategy = moa::strategy_from(question.plan).value_or(plan.strategy);
  return plan;
}

}  // namespace

std::optional<UnusedFlag> unused_flag(const Question& question) {
  if (question.plan.empty()) { return std::nullopt; }
  openai::RunOptions options;
  options.layers = question.layers;
  options.fan_out = question.fan_out;
  options.choice = moa::peer_choice_from(question.choice);
  options.samples = question.samples;
  options.aggregator = moa::aggregator_from(question.aggregator);
  options.supervisor = question.supervisor;
  const auto unused = openai::unused_option(plan_of(question), options);
  if (!unused) { return std::nullopt; }
  const auto* const flag = std::ranges::find(kPlanFlags, unused->field, &PlanFlag::field);
  MURMUR_ASSERT(flag != kPlanFlags.end());
  return UnusedFlag{std::string(flag->name), unused->why, flag->unset};
}

Result<void> check_plan_flags(const Question& question) {
  const std::optional<UnusedFlag> unused = unused_flag(question);
  if (!unused) { return {}; }
  return Error{"--" + unused->name + " " + unused->why};
}

}  // namespace murmur::cli
