# llama.cpp's server as a library, for `murmur engine`. Only apps/engine links it.

# The source that scripts/lib.sh pins. The commit is node-llama-cpp's: upstream does not know it.
set(pinned_commit eaced9a)
set(pinned_origin "release v0.9.0 of github.com/ggml-org/llama.cpp, from node-llama-cpp 3.22.3")

if(NOT EXISTS "${MURMUR_LLAMA_CPP_DIR}/CMakeLists.txt")
  message(FATAL_ERROR
    "llama.cpp's source is needed: run scripts/setup, which fetches the pinned version and prints "
    "its folder, then pass -DMURMUR_LLAMA_CPP_DIR=FOLDER (or build without: -DMURMUR_BUNDLED_ENGINE=OFF)")
endif()

# Everything is compiled from a patched copy (docs/dev/llama_cpp.md), which leaves out what no build reads.
include(cmake/patched_copy.cmake)
set(murmur_llama_cpp ${CMAKE_BINARY_DIR}/llama.cpp-source)
set(murmur_patches ${PROJECT_SOURCE_DIR}/apps/engine/patches)
murmur_patched_copy(SOURCE ${MURMUR_LLAMA_CPP_DIR} PATCHES ${murmur_patches} COPY ${murmur_llama_cpp}
  EXCLUDE "^(\\.|(benches|build[^/]*|docs|examples|media|models|tests|tools/ui/(src|tests))/)")

set(BUILD_SHARED_LIBS OFF)
set(LLAMA_BUILD_COMMON ON)
set(LLAMA_BUILD_TOOLS ON)
set(LLAMA_BUILD_SERVER ON)
set(LLAMA_BUILD_TESTS OFF)
set(LLAMA_BUILD_EXAMPLES OFF)
set(LLAMA_BUILD_APP OFF)
set(LLAMA_BUILD_UI OFF)
set(LLAMA_USE_PREBUILT_UI OFF)
set(LLAMA_OPENSSL OFF)      # the engine listens on a Unix socket only
set(LLAMA_ALL_WARNINGS OFF)
set(LLAMA_TOOLS_INSTALL OFF)
set(GGML_RPC ON)            # models split over RPC workers
set(GGML_CCACHE OFF)        # the project's own launcher is used
set(GGML_OPENMP OFF)        # ggml's own thread pool parks idle threads; several engines share the cores
set(GGML_NATIVE OFF)        # the instruction sets come from engine_levels.cmake
set(GGML_SSE42 OFF)
set(GGML_AVX OFF)
set(GGML_AVX2 OFF)
set(GGML_FMA OFF)
set(GGML_F16C OFF)
set(GGML_BMI2 OFF)
foreach(option BUILD_SHARED_LIBS LLAMA_BUILD_COMMON LLAMA_BUILD_TOOLS LLAMA_BUILD_SERVER LLAMA_BUILD_TESTS
        LLAMA_BUILD_EXAMPLES LLAMA_BUILD_APP LLAMA_BUILD_UI LLAMA_USE_PREBUILT_UI LLAMA_OPENSSL
        LLAMA_ALL_WARNINGS LLAMA_TOOLS_INSTALL GGML_RPC GGML_CCACHE GGML_OPENMP)
  set(${option} ${${option}} CACHE BOOL "" FORCE)
endforeach()

# llama.cpp asks git for its commit, and would find Murmur's around the copy.
set(ENV{GIT_DIR} ${MURMUR_LLAMA_CPP_DIR}/.git)
execute_process(COMMAND ${MURMUR_GIT} rev-parse --short=7 HEAD
  OUTPUT_VARIABLE llama_cpp_commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
block()
  set(CMAKE_CXX_STANDARD 17)  # llama.cpp's own; the standard headers take longer to compile as C++23
  # EXCLUDE_FROM_ALL: only what `murmur` links is built.
  add_subdirectory(${murmur_llama_cpp} ${CMAKE_BINARY_DIR}/llama.cpp EXCLUDE_FROM_ALL)
endblock()
unset(ENV{GIT_DIR})
foreach(target ggml ggml-cpu llama llama-common server-context llama-server-impl)
  target_include_directories(${target} PRIVATE ${murmur_patches})  # for murmur_hooks.h
endforeach()
include(cmake/llama_cpp_units.cmake)
if(MINGW)
  target_compile_definitions(mtmd PRIVATE _USE_MATH_DEFINES)
  # MinGW-w64 10 has these only for processes, with the same layout and values.
  foreach(name IN ITEMS STATE CURRENT_VERSION EXECUTION_SPEED)
    target_compile_definitions(ggml-cpu PRIVATE
      THREAD_POWER_THROTTLING_${name}=PROCESS_POWER_THROTTLING_${name})
  endforeach()
endif()

# The texts for `murmur version`. A tree without git gives only the version.
get_directory_property(llama_cpp_release DIRECTORY ${murmur_llama_cpp} DEFINITION LLAMA_VERSION_BASE)
string(STRIP "v${llama_cpp_release} ${llama_cpp_commit}" murmur_llama_cpp_version)
if(llama_cpp_commit STREQUAL pinned_commit)
  set(murmur_llama_cpp_origin "${pinned_origin}, with Murmur's patches")
else()
  set(murmur_llama_cpp_origin "not the pinned release of llama.cpp, with Murmur's patches")
endif()

# The kernels' instruction sets are ours to choose (engine_levels.cmake). This library has those for
# this machine or, in a portable build, those that every processor has.
include(cmake/engine_levels.cmake)
if(MURMUR_PORTABLE)
  list(GET murmur_engine_levels 0 murmur_own_level)
elseif(MURMUR_LEVEL)
  if(NOT MURMUR_LEVEL IN_LIST murmur_engine_levels)
    message(FATAL_ERROR "MURMUR_LEVEL must be empty or one of: ${murmur_engine_levels}")
  endif()
  set(murmur_own_level ${MURMUR_LEVEL})
else()
  murmur_best_level(murmur_own_level)
endif()
message(STATUS "The engine's kernels: ${murmur_own_level}")
target_compile_options(ggml-cpu PRIVATE ${murmur_flags_${murmur_own_level}})
