#include "plan.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace murmur::together {
namespace {

/// Two short measurements of one device differ by this much.
constexpr double kSpeedNoise = 0.15;

Plan plan_with(const Shape& shape, const Work& work, std::span<const Speed> speeds,
               std::span<const std::size_t> chosen, std::uint32_t step) {
  const auto activations = static_cast<double>(shape.result_bytes({}, step));
  const double layer_bytes =
      (static_cast<double>(shape.result_bytes({0, shape.count()}, step)) - activations) /
      shape.count();
  const std::size_t writer = chosen.size();
  const auto compute_s = [&](std::size_t device, std::uint32_t layers) {
    const double own = device == writer ? work.layer_s : speeds[chosen[device]].layer_s;
    return (std::abs(std::log(own / work.layer_s)) < kSpeedNoise ? work.layer_s : own) * layers *
           step;
  };
  const auto send_s = [&](std::size_t device, std::uint32_t layers) {
    if (device == writer) { return 0.0; }
    return ((activations * (device == 0 ? 1 : 2)) + (layer_bytes * layers)) /
           speeds[chosen[device]].bytes_per_s;
  };
  const auto stage_s = [&](std::size_t device, std::uint32_t layers) {
    return std::max(compute_s(device, layers), send_s(device, layers));
  };

  // The last layer is the writer's, and costs little: a prompt needs only its keys and values.
  const std::uint32_t shared = shape.count() - 1;
  std::vector<std::uint32_t> counts(writer, 1);
  counts.push_back(0);
  for (std::size_t given = writer; given < shared; ++given) {
    std::size_t best = 0;
    for (std::size_t i = 1; i <= writer; ++i) {
      if (stage_s(i, counts[i] + 1) < stage_s(best, counts[best] + 1)) { best = i; }
    }
    ++counts[best];
  }

  Plan plan{.step_tokens = step};
  double slowest_s = stage_s(writer, counts[writer]);
  double prefix_s = 0;
  for (std::uint32_t i = 0, layer = 0; i < writer; layer += counts[i++]) {
    plan.shares.push_back({chosen[i], {layer, layer + counts[i]}});
    plan.first_result_s += compute_s(i, counts[i]) + send_s(i, counts[i]);
    slowest_s = std::max(slowest_s, stage_s(i, counts[i]));
    prefix_s =
        std::max(prefix_s, static_cast<double>(work.prefix_bytes) / speeds[chosen[i]].bytes_per_s);
  }
  plan.first_result_s += prefix_s;
  const double steps = std::max(1.0, static_cast<double>(work.tokens) / step);
  plan.gain = work.layer_s * shared * work.tokens / (plan.first_result_s + (steps * slowest_s));
  return plan;
}

}  // namespace

std::size_t Shape::result_bytes(Layers some, std::size_t tokens) const {
  std::size_t bytes = activation_bytes * tokens;
  for (std::uint32_t i = some.begin; i < some.end; ++i) {
    bytes += (layers.at(i).token_bytes * tokens) + layers.at(i).state_bytes;
  }
  return bytes;
}

std::optional<Plan> best_plan(const Shape& shape, const Work& work,
                              std::span<const Speed> partners) {
  std::optional<Plan> best;
  for (std::uint32_t set = 1; set < (1U << partners.size()); ++set) {
    std::vector<std::size_t> chosen;
    for (std::size_t i = 0; i < partners.size(); ++i) {
      if (((set >> i) & 1U) != 0) { chosen.push_back(i); }
    }
    if (chosen.size() >= shape.count()) { continue; }
    for (std::uint32_t step = kStepMin; step <= kStepMax; step *= 2) {
      Plan plan = plan_with(shape, work, partners, chosen, step);
      if (!best || plan.gain > best->gain) { best = std::move(plan); }
    }
  }
  return best;
}

std::vector<std::uint32_t> step_ends(std::uint32_t begin, std::uint32_t end,
                                     std::uint32_t step_tokens,
                                     std::span<const std::int32_t> stops) {
  std::vector<std::uint32_t> ends;
  for (std::uint32_t at = begin; at < end; ends.push_back(at)) {
    std::uint32_t room = end - at;
    for (const std::int64_t stop : stops) {
      if (stop > at) { room = std::min(room, static_cast<std::uint32_t>(stop - at)); }
    }
    // A short rest would miss the fast attention.
    at += room < step_tokens + kStepMin && room <= kStepMax ? room : step_tokens;
  }
  return ends;
}

}  // namespace murmur::together
