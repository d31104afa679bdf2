#include "lab/commands/commands.h"

#include <array>

namespace murmur::study {

std::span<const cli::Command> commands() {
  static constexpr std::array<cli::Command, 3> kCommands{
      {{"eval", "", eval_command}, {"bench", "", bench_command}, {"sim", "", sim_command}}};
  return kCommands;
}

}  // namespace murmur::study
