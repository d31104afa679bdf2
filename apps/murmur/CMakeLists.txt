add_executable(murmur main.cc)
target_link_libraries(murmur PRIVATE murmur_flags murmur_cli murmur_extract murmur_version)
if(MURMUR_STUDY)
  target_link_libraries(murmur PRIVATE murmur_lab)
  target_compile_definitions(murmur PRIVATE MURMUR_HAS_STUDY)
endif()

set(llama_cpp_version "")
if(MURMUR_BUNDLED_ENGINE)
  murmur_engine_sources(murmur ${murmur_own_level})
  target_compile_definitions(murmur PRIVATE MURMUR_HAS_ENGINE)
  if(MURMUR_PORTABLE)
    target_compile_definitions(murmur PRIVATE MURMUR_PORTABLE)
  endif()
  # Its CMakeLists.txt has the version, and git the commit; a tree without git gives only the version.
  file(STRINGS ${MURMUR_LLAMA_CPP_DIR}/CMakeLists.txt version_lines
    REGEX "^set\\(LLAMA_VERSION_(MAJOR|MINOR|PATCH) [0-9]+\\)")
  list(TRANSFORM version_lines REPLACE "[^0-9]" "")
  list(JOIN version_lines "." llama_cpp_version)
  execute_process(COMMAND git -C ${MURMUR_LLAMA_CPP_DIR} rev-parse --short HEAD
    OUTPUT_VARIABLE llama_cpp_commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  string(STRIP "v${llama_cpp_version} ${llama_cpp_commit}" llama_cpp_version)
endif()

target_compile_definitions(murmur PRIVATE
  MURMUR_LLAMA_CPP_VERSION="${llama_cpp_version}"
  MURMUR_COMPILER="${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
