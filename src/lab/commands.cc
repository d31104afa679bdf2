#include "lab/commands.h"

#include <array>

namespace murmur::study {

std::span<const cli::Command> commands() {
  static constexpr std::array<cli::Command, 3> kCommands{
      {{"eval", "Compare plans and models on a dataset, with nodes on this machine", eval_command},
       {"bench", "Measure nodes on this machine, for example under load", bench_command},
       {"sim", "Simulate nodes under load, on virtual time", sim_command}}};
  return kCommands;
}

}  // namespace murmur::study
