cmake_minimum_required(VERSION 4.4)
project(murmur VERSION 0.3.0 LANGUAGES C CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16
   AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "Murmur needs GCC 16, and ${CMAKE_CXX_COMPILER} is older. A build folder keeps "
    "its first compiler: put GCC 16 first in PATH, and delete ${CMAKE_BINARY_DIR}")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the search would read every file twice
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(WIN32)  # as in the zip, where a double click must find murmur.exe
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endif()
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

option(MURMUR_BUNDLED_ENGINE "Build llama.cpp into the binary as `murmur engine`" ON)
option(MURMUR_PORTABLE "Build an engine for each kind of processor, not just for this machine's" OFF)
set(MURMUR_LEVEL "" CACHE STRING "The engine's processor level, such as avx2; empty: this machine's")
option(MURMUR_TESTS "Build the tests" ON)
option(MURMUR_UNITY_BUILD "Compile several files of a module at once: much faster from nothing" OFF)
option(MURMUR_QUICK_BUILD "Do not optimise the modules that mostly wait: for builds that only run tests" OFF)
option(MURMUR_STUDY "Build murmur-lab, which measures and simulates nodes: eval, bench and sim" ON)
option(MURMUR_BENCHMARKS "Build the micro-benchmarks" OFF)
option(MURMUR_FUZZ "Build the fuzzers (clang only)" OFF)
set(MURMUR_LLAMA_CPP_DIR "" CACHE PATH "llama.cpp's source tree; scripts/setup fetches the pinned one")
set(MURMUR_SHADERS_DIR "" CACHE PATH "The Vulkan backend's shaders and headers (scripts/gpu.sh); empty: no backend")
option(MURMUR_GPU "Build that backend with murmur, and install it" ON)
set(MURMUR_METAL_DIR "" CACHE PATH "The Metal backend for the macOS archive (scripts/gpu.sh)")
set(MURMUR_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, for example address,undefined")

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # BASEDIR makes paths relative, so that other clones and presets find the same objects.
  # DEPEND saves preprocessing each file a second time.
  set(launcher env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_DEPEND=1 ${CCACHE_PROGRAM})
  set(CMAKE_C_COMPILER_LAUNCHER ${launcher})
  set(CMAKE_CXX_COMPILER_LAUNCHER ${launcher})
endif()

if(MURMUR_PORTABLE AND LINUX)  # the systems that get it have an older C++ library than the compiler
  add_link_options(-static-libstdc++ -static-libgcc)
endif()

include(cmake/murmur_module.cmake)
include(cmake/dependencies.cmake)

enable_testing()
add_subdirectory(src)
if(NOT MURMUR_TARGET_DIR)  # they run on the machine that builds
  add_subdirectory(tools)
endif()
add_subdirectory(models)
add_subdirectory(apps/engine)
add_subdirectory(apps/murmur)
if(MURMUR_STUDY)
  add_subdirectory(apps/lab)
endif()
add_subdirectory(packaging)
if(MURMUR_TESTS)
  add_subdirectory(tests)
endif()
if(MURMUR_BENCHMARKS)
  add_subdirectory(research/cpp_benchmarks)
endif()
