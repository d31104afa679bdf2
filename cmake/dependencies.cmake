# Everything from outside, in one place: the system's packages, or the static libraries of a release's
# target (scripts/targets.sh), and llama.cpp (cmake/llama_cpp.cmake).

find_package(Threads REQUIRED)

# murmur_find(TARGET HEADER LIBRARY...): for libraries without a usable CMake package.
function(murmur_find target header)
  string(MAKE_C_IDENTIFIER ${target} name)
  find_path(${name}_INCLUDE_DIR ${header} PATH_SUFFIXES libxml2 REQUIRED)
  add_library(${target} INTERFACE IMPORTED)
  target_include_directories(${target} INTERFACE ${${name}_INCLUDE_DIR})
  foreach(library IN LISTS ARGN)
    find_library(${library}_LIBRARY ${library} REQUIRED)
    target_link_libraries(${target} INTERFACE ${${library}_LIBRARY})
  endforeach()
endfunction()

if(MURMUR_TARGET_DIR)
  include(cmake/static_libraries.cmake)
else()
  find_package(Boost 1.81 REQUIRED COMPONENTS json url)
  find_package(CLI11 REQUIRED)
  find_package(spdlog REQUIRED)
  find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto SSL)
  find_package(CURL 7.88 REQUIRED)
  find_package(tomlplusplus 3.3 REQUIRED)
  find_package(ICU REQUIRED COMPONENTS i18n uc)
  find_package(ZLIB REQUIRED)
  find_package(LibXml2 2.9 REQUIRED)
  find_package(SQLite3 3.37 REQUIRED)
  murmur_find(libedit histedit.h edit)
  murmur_find(utf8proc utf8proc.h utf8proc)
  murmur_find(libzip zip.h zip)  # its CMake package requires its command-line tools
endif()
set(ced ${PROJECT_SOURCE_DIR}/build/compact_enc_det)  # scripts/setup unpacks it there
add_library(compact_enc_det STATIC ${ced}/compact_enc_det/compact_enc_det.cc
  ${ced}/compact_enc_det/compact_enc_det_hint_code.cc ${ced}/util/encodings/encodings.cc
  ${ced}/util/languages/languages.cc)
target_include_directories(compact_enc_det SYSTEM PUBLIC ${ced})
target_compile_options(compact_enc_det PRIVATE -w -Wno-narrowing -O1)
set_target_properties(compact_enc_det PROPERTIES CXX_STANDARD 14)  # its own
murmur_find(libgumbo gumbo.h gumbo)
murmur_find(libmd4c md4c.h md4c)
find_path(libstb_INCLUDE_DIR stb/stb_image.h HINTS ${MURMUR_LLAMA_CPP_DIR}/vendor
  NO_CMAKE_FIND_ROOT_PATH REQUIRED)
murmur_find(libstb stb/stb_image.h)
find_path(valijson_INCLUDE_DIR valijson/validator.hpp  # scripts/setup unpacks it there
  HINTS ${PROJECT_SOURCE_DIR}/build/valijson/usr/include NO_CMAKE_FIND_ROOT_PATH REQUIRED)
murmur_find(valijson valijson/validator.hpp)
target_compile_definitions(valijson INTERFACE VALIJSON_USE_EXCEPTIONS=1)
if(APPLE AND NOT MURMUR_TARGET_DIR)  # scripts/macos.sh has no package of it
  add_library(libcld2 INTERFACE IMPORTED)
  target_compile_definitions(libcld2 INTERFACE MURMUR_WITHOUT_CLD2)
else()
  murmur_find(libcld2 cld2/public/compact_lang_det.h cld2)
endif()
if(LINUX)
  murmur_find(seccomp_library seccomp.h seccomp)  # confines a lender's worker
endif()

if(MURMUR_TESTS)
  find_package(GTest REQUIRED)
endif()
if(MURMUR_BENCHMARKS)
  find_package(benchmark REQUIRED)
endif()
if(MURMUR_BUNDLED_ENGINE)
  murmur_find(zstd_library zstd.h zstd)  # compresses the connection to a lender
  include(cmake/llama_cpp.cmake)
endif()
