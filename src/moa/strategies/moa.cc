#include "moa/run/strategy.h"

namespace murmur::moa {
namespace {

Step next_of_moa(const RunView& run) {
  if (run.can_ask) { return Ask{}; }
  return synthesis(run, "the plan always synthesises");
}

}  // namespace

/// Algorithm 1 of the paper: all layers, then a synthesis.
constinit const Strategy Strategy::kMoa{
    .name = "moa", .summary = "always synthesise", .next = next_of_moa, .as_in_paper = true};

}  // namespace murmur::moa
