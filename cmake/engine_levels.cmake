# Levels: the instruction sets that the engine's kernels (ggml-cpu) are compiled for.
#
# A build for this machine takes the best level that its processor has. With MURMUR_PORTABLE there is
# one engine for each level, and the best one is chosen when the engine starts. apps/engine/engine_level.cc
# has the same names, and knows which processor has what.
#
# No level has arithmetic on 16-bit floats (AVX512-FP16; fp16 and SVE on ARM). With it ggml sums the
# products of attention in 16 bits. Qwen's large key biases overflow there, and the model writes gibberish.

if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64|amd64)$")
  set(murmur_engine_levels x86-64 sse4.2 avx2 avx-vnni avx512bw avx512)
  set(murmur_flags_x86-64)
  set(murmur_flags_sse4.2 -msse4.2)
  set(murmur_flags_avx2 -mavx2 -mfma -mf16c -mbmi2)
  set(murmur_flags_avx-vnni ${murmur_flags_avx2} -mavxvnni)
  set(murmur_flags_avx512bw ${murmur_flags_avx2}
    -mavx512f -mavx512cd -mavx512vl -mavx512dq -mavx512bw)
  set(murmur_flags_avx512 ${murmur_flags_avx512bw} -mavx512vnni)
elseif(APPLE)
  set(murmur_engine_levels dotprod i8mm)
  set(murmur_chip -mcpu=apple-m)
  if(CMAKE_CROSSCOMPILING)
    set(murmur_chip -mcpu=apple_m)  # as Zig spells it
  endif()
  set(murmur_flags_dotprod ${murmur_chip}1 -U__ARM_FEATURE_FP16_VECTOR_ARITHMETIC)
  set(murmur_flags_i8mm ${murmur_chip}2 -U__ARM_FEATURE_FP16_VECTOR_ARITHMETIC)
elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
  set(murmur_engine_levels armv8 dotprod i8mm)
  set(murmur_flags_armv8 -march=armv8-a)
  set(murmur_flags_dotprod -march=armv8.2-a+dotprod)
  set(murmur_flags_i8mm -march=armv8.2-a+dotprod+i8mm)
else()
  set(murmur_engine_levels generic)
  set(murmur_flags_generic)
endif()

# murmur_best_level(VARIABLE): the best level that the processor of this machine has.
function(murmur_best_level variable)
  list(GET murmur_engine_levels 0 level)
  if(NOT CMAKE_CROSSCOMPILING)
    set(folder ${PROJECT_SOURCE_DIR}/apps/engine)
    try_run(MURMUR_LEVEL_EXIT MURMUR_LEVEL_COMPILES
      SOURCES ${folder}/engine_level.cc ${folder}/print_engine_level.cc
      CMAKE_FLAGS "-DINCLUDE_DIRECTORIES=${PROJECT_SOURCE_DIR}/src"
      CXX_STANDARD 23
      RUN_OUTPUT_VARIABLE printed)
    if(MURMUR_LEVEL_COMPILES AND MURMUR_LEVEL_EXIT EQUAL 0)
      set(MURMUR_BEST_LEVEL ${printed} CACHE INTERNAL "The engine's level for this machine")
    endif()
    if(MURMUR_BEST_LEVEL)
      set(level ${MURMUR_BEST_LEVEL})
    endif()
  endif()
  set(${variable} ${level} PARENT_SCOPE)
endfunction()
