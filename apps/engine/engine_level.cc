#include "engine_level.h"

#include <algorithm>
#include <string>
#include <system_error>

#include "platform/processor.h"
#ifdef MURMUR_PORTABLE
#include "platform/process.h"
#endif

namespace murmur {

// __builtin_cpu_supports() also checks whether the operating system saves the wide registers.
std::vector<EngineLevel> engine_levels() {
#if defined(__x86_64__)
  const bool has_avx2 = __builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma") &&
                        __builtin_cpu_supports("f16c") && __builtin_cpu_supports("bmi2");
  const bool has_avx512 =
      __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512cd") &&
      __builtin_cpu_supports("avx512vl") && __builtin_cpu_supports("avx512dq") &&
      __builtin_cpu_supports("avx512bw");
  return {
      {"avx512", "AVX-512 with VNNI",
       has_avx2 && has_avx512 && __builtin_cpu_supports("avx512vnni")},
      {"avx512bw", "AVX-512", has_avx2 && has_avx512},
      {"avx-vnni", "AVX-VNNI", has_avx2 && __builtin_cpu_supports("avxvnni")},
      {"avx2", "AVX2, FMA, F16C and BMI2", has_avx2},
      {"sse4.2", "SSE4.2", __builtin_cpu_supports("sse4.2") != 0},
      {"x86-64", "nothing special", true},
  };
#elif defined(__aarch64__)
  const bool has_dotprod = platform::has_arm_feature("DotProd");
  const bool has_i8mm = platform::has_arm_feature("I8MM");
  return {
      {"i8mm", "the dot product and 8-bit matrix instructions", has_dotprod && has_i8mm},
      {"dotprod", "the dot product instructions", has_dotprod},
      {"armv8", "nothing special", true},
  };
#else
  return {{"generic", "nothing special", true}};
#endif
}

EngineChoice choose_engine(std::string_view own_level) {
#ifdef MURMUR_PORTABLE
  std::error_code error;
  const auto program = platform::own_program();
  const auto folder = program.parent_path() / platform::kFromProgramToRoot / "lib" / "murmur";
  for (const EngineLevel& level : engine_levels()) {
    if (!level.fits || level.name == own_level) { continue; }
    auto engine = folder / platform::program_file("engine-" + std::string(level.name));
    if (std::filesystem::exists(engine, error)) { return {level.name, std::move(engine)}; }
  }
  const auto levels = engine_levels();
  const bool is_best = std::ranges::find(levels, true, &EngineLevel::fits)->name == own_level;
  if (!is_best && !std::filesystem::exists(folder, error)) {
    return {own_level, {}, folder.lexically_normal()};
  }
#endif
  return {own_level, {}};
}

}  // namespace murmur
