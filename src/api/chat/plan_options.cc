#include "api/chat/plan_options.h"

namespace murmur::openai {
namespace {

using Takes = bool moa::Strategy::*;

/// Returns the strategies that take an option: "self-moa or self-moa-seq".
std::string names_of(Takes takes) {
  std::string names;
  for (const moa::Strategy* strategy : moa::kStrategies) {
    if (strategy->*takes) { names.append(names.empty() ? "" : " or ").append(strategy->name); }
  }
  return names;
}

std::optional<UnusedOption> unless_taken(std::string_view field, Takes takes,
                                         const moa::Plan& plan) {
  if (!(plan.strategy.*takes)) {
    return UnusedOption{field, "has no effect with the plan " + std::string(plan.strategy.name) +
                                   "; leave it out, or ask for the plan " + names_of(takes)};
  }
  if (plan.layers == 0) {
    return UnusedOption{field,
                        "has no effect with 0 layers, where the node's own model answers alone; "
                        "leave it out, or ask for 1 layer"};
  }
  return std::nullopt;
}

/// Checks the options for layers against a plan that has one layer and chooses its members itself.
/// `no_layers` and `no_choice` finish the two sentences that say so.
std::optional<UnusedOption> option_for_layers(const RunOptions& options, std::string_view plan,
                                              const char* no_layers, const char* no_choice) {
  const std::string with_plan = " with the plan " + std::string(plan) + ", which ";
  if (options.layers.value_or(0) > 1) {
    return UnusedOption{"layers", "must be 0 or 1" + with_plan + no_layers};
  }
  const std::string why = "has no effect" + with_plan + no_choice;
  if (options.fan_out) { return UnusedOption{"fan_out", why}; }
  if (options.choice) { return UnusedOption{"choice", why}; }
  return std::nullopt;
}

bool has_supervisor(std::string_view plan) { return plan.starts_with("minion"); }

std::optional<UnusedOption> unless_supervised(const RunOptions& options, std::string_view plan) {
  if (options.supervisor.empty()) { return std::nullopt; }
  if (!has_supervisor(plan)) {
    return UnusedOption{"supervisor", "has no effect with the plan " + std::string(plan) +
                                          "; leave it out, or ask for the plan minions or minion"};
  }
  if (options.layers != 0U) { return std::nullopt; }
  return UnusedOption{"supervisor",
                      "has no effect with 0 layers, where the node's own model reads alone; leave "
                      "it out, or ask for 1 layer"};
}

}  // namespace

moa::Plan with_options(moa::Plan plan, const RunOptions& options) {
  plan.layers = options.layers.value_or(plan.layers);
  plan.fan_out = options.fan_out.value_or(plan.fan_out);
  plan.choice = options.choice.value_or(plan.choice);
  plan.samples = options.samples.value_or(plan.samples);
  plan.aggregator = options.aggregator.value_or(plan.aggregator);
  plan.read_ahead = options.read_ahead.value_or(plan.read_ahead);
  if (options.deadline) { plan.deadline = options.deadline; }
  if (options.kind) { plan.kind = options.kind; }
  plan.wait_for_all = options.wait_for_all;
  plan.trace = options.trace;
  plan.wants_verdict = options.trace != moa::TraceLevel::Off;
  return plan;
}

std::optional<UnusedOption> unused_option(const moa::Plan& plan, const RunOptions& options) {
  const moa::Plan asked = with_options(plan, options);
  if (options.samples) {
    if (auto unused = unless_taken("samples", &moa::Strategy::takes_samples, asked)) {
      return unused;
    }
    if (asked.samples > plan.strategy.samples_max) {
      return UnusedOption{"samples", "must be at most " +
                                         std::to_string(plan.strategy.samples_max) +
                                         " with the plan " + std::string(plan.strategy.name) +
                                         "; the plan self-moa-seq joins more"};
    }
  }
  if (options.aggregator) {
    if (auto unused = unless_taken("aggregator", &moa::Strategy::takes_aggregator, asked)) {
      return unused;
    }
  }
  if (auto unused = unless_supervised(options, plan.strategy.name)) { return unused; }
  if (plan.strategy.reads_documents) {
    return option_for_layers(options, plan.strategy.name, "reads documents",
                             "gives parts to every member that can read them; leave it out");
  }
  if (!plan.strategy.takes_samples) { return std::nullopt; }
  return option_for_layers(
      options, plan.strategy.name, "has one layer",
      "asks every member with the best model; leave it out, and set the number of samples instead");
}

std::optional<UnusedOption> unused_by_local(const RunOptions& options) {
  return unless_supervised(options, "local");
}

moa::Plan with_implied_strategy(moa::Plan plan, const RunOptions& options) {
  if (!options.supervisor.empty() && !has_supervisor(plan.strategy.name)) {
    plan.strategy = moa::strategy_from("minions").value_or(plan.strategy);
  }
  return plan;
}

}  // namespace murmur::openai
