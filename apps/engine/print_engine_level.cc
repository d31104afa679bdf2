// Prints the best level for this machine. Used when a build for it is configured.

#include <cstdio>
#include <string>

#include "engine_level.h"

int main() {
  for (const murmur::EngineLevel& level : murmur::engine_levels()) {
    if (level.fits) {
      std::fputs(std::string(level.name).c_str(), stdout);
      return 0;
    }
  }
  return 1;
}
