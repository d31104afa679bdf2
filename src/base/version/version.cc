#include "base/version/version.h"

// Written by cmake/write_version.cmake. No other file includes it, so no other file is compiled
// again when the version changes.
#include <murmur_build_version.h>

namespace murmur {

std::string_view build_version() { return MURMUR_BUILD_VERSION; }

}  // namespace murmur
