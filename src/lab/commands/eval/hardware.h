#pragma once

#include <string>

namespace murmur::study {

/// Returns this machine's processor and number of cores: "AMD Ryzen 7 5800X, 16 cores".
[[nodiscard]] std::string hardware();
/// Returns the processor that /proc/cpuinfo names; empty: it names none.
[[nodiscard]] std::string processor_in(const std::string& cpuinfo);

}  // namespace murmur::study
