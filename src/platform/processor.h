#pragma once

#include <string_view>

#if defined(__aarch64__) && defined(__APPLE__)
#include <sys/sysctl.h>

#include <string>
#elif defined(__aarch64__)
#include <sys/auxv.h>
#endif

// Without a source file, because a build asks it for the engine's level before it has libraries.

namespace murmur::platform {

/// Returns whether this is an ARM processor with "DotProd" or "I8MM".
[[nodiscard]] inline bool has_arm_feature([[maybe_unused]] std::string_view feature) {
#if defined(__aarch64__) && defined(__APPLE__)
  int has = 0;
  size_t size = sizeof(has);
  const std::string name = "hw.optional.arm.FEAT_" + std::string(feature);
  return ::sysctlbyname(name.c_str(), &has, &size, nullptr, 0) == 0 && has != 0;
#elif defined(__aarch64__)
  constexpr unsigned kDotProduct = 1U << 20U;  // HWCAP_ASIMDDP
  constexpr unsigned kMatrices = 1U << 13U;    // HWCAP2_I8MM, which older headers lack
  return feature == "DotProd" ? (::getauxval(AT_HWCAP) & kDotProduct) != 0
                              : (::getauxval(AT_HWCAP2) & kMatrices) != 0;
#else
  return false;
#endif
}

/// Returns whether this is an x86 processor with AVX2.
[[nodiscard]] inline bool has_avx2() {
#if defined(__x86_64__)
  return __builtin_cpu_supports("avx2") != 0;
#else
  return false;
#endif
}

}  // namespace murmur::platform
