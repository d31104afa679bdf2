# The libraries of a release whose own builds cannot cross-compile, or bring nothing that a list of
# files does not. scripts/targets.sh builds this project for each target, and the others after it.

cmake_minimum_required(VERSION 4.4)
project(murmur_libraries LANGUAGES C CXX ASM)

set(SOURCES "" CACHE PATH "The folder with the unpacked sources")

# library(NAME FILES PATTERN... HEADERS PATTERN... [INTO FOLDER]), with patterns below SOURCES.
function(library name)
  cmake_parse_arguments(ARG "" "INTO" "FILES;HEADERS" ${ARGN})
  list(TRANSFORM ARG_FILES PREPEND ${SOURCES}/)
  list(TRANSFORM ARG_HEADERS PREPEND ${SOURCES}/)
  file(GLOB files ${ARG_FILES})
  file(GLOB headers ${ARG_HEADERS})
  add_library(${name} STATIC ${files})
  install(TARGETS ${name})
  install(FILES ${headers} DESTINATION include/${ARG_INTO})
endfunction()

library(z FILES zlib/*.c HEADERS zlib/zlib.h zlib/zconf.h)
target_compile_definitions(z PRIVATE HAVE_UNISTD_H fdopen=fdopen)  # or it takes macOS for Mac OS 9
library(zstd FILES libzstd/lib/common/*.c libzstd/lib/compress/*.c libzstd/lib/decompress/*.c
  HEADERS libzstd/lib/zstd.h libzstd/lib/zstd_errors.h)
target_compile_definitions(zstd PRIVATE ZSTD_DISABLE_ASM)
library(sqlite3 FILES sqlite3/whole/sqlite3.c HEADERS sqlite3/whole/sqlite3.h)
target_compile_definitions(sqlite3 PRIVATE SQLITE_OMIT_LOAD_EXTENSION HAVE_USLEEP)
library(gumbo FILES gumbo/src/*.c HEADERS gumbo/src/gumbo.h gumbo/src/tag_enum.h)
library(utf8proc FILES utf8proc/utf8proc.c HEADERS utf8proc/utf8proc.h)
target_compile_definitions(utf8proc PRIVATE UTF8PROC_STATIC)
library(md4c FILES md4c/src/md4c.c HEADERS md4c/src/md4c.h)

set(cld2_files cldutil cldutil_shared compact_lang_det compact_lang_det_hint_code
  compact_lang_det_impl debug fixunicodevalue generated_entities generated_language
  generated_ulscript getonescriptspan lang_script offsetmap scoreonescriptspan tote utf8statetable
  generated_distinct_bi_0 cld_generated_cjk_uni_prop_80 cld2_generated_cjk_compatible
  cld_generated_cjk_delta_bi_4 cld2_generated_quadchrome_2 cld2_generated_deltaoctachrome
  cld2_generated_distinctoctachrome cld_generated_score_quad_octa_2)
list(TRANSFORM cld2_files REPLACE ".+" "cld2/internal/\\0.cc")
library(cld2 FILES ${cld2_files} HEADERS cld2/public/*.h INTO cld2/public)
install(DIRECTORY ${SOURCES}/cld2/internal DESTINATION include/cld2 FILES_MATCHING PATTERN *.h)
set_target_properties(cld2 PROPERTIES CXX_STANDARD 98)

# ICU's own build needs its tools for the building system, only to make the data that it ships with.
set(icu ${SOURCES}/icu/source)
library(icuuc FILES icu/source/common/*.cpp HEADERS icu/source/common/unicode/*.h INTO unicode)
library(icui18n FILES icu/source/i18n/*.cpp HEADERS icu/source/i18n/unicode/*.h INTO unicode)
target_compile_definitions(icuuc PRIVATE U_COMMON_IMPLEMENTATION U_ENABLE_DYLOAD=0)
target_compile_definitions(icui18n PRIVATE U_I18N_IMPLEMENTATION)
foreach(name IN ITEMS icuuc icui18n)
  target_compile_definitions(${name} PRIVATE U_STATIC_IMPLEMENTATION)
  target_include_directories(${name} PRIVATE ${icu}/common ${icu}/i18n)
  target_compile_features(${name} PRIVATE cxx_std_17)
endforeach()

file(GLOB icu_data ${icu}/data/in/icudt*l.dat)
string(REGEX REPLACE ".*/(icudt[0-9]+)l.dat$" "\\1_dat" symbol ${icu_data})
set(section ".section .rodata")
if(APPLE)
  set(symbol _${symbol})
  set(section ".const")
  # All that ICU takes from a header that only Apple's own tools have.
  file(CONFIGURE OUTPUT tzfile.h
    CONTENT "#define TZDEFAULT \"/etc/localtime\"\n#define TZDIR \"/var/db/timezone/zoneinfo\"\n")
  target_include_directories(icuuc PRIVATE ${CMAKE_BINARY_DIR})
elseif(WIN32)
  set(section ".section .rdata")
endif()
file(CONFIGURE OUTPUT icu_data.s
  CONTENT "${section}\n.globl ${symbol}\n.balign 16\n${symbol}:\n.incbin \"${icu_data}\"\n")
add_library(icudata STATIC ${CMAKE_BINARY_DIR}/icu_data.s)
target_compile_options(icudata PRIVATE $<$<PLATFORM_ID:Linux>:-Wa,--noexecstack>)

# These come with their headers.
foreach(name IN ITEMS json url)
  file(CONFIGURE OUTPUT boost_${name}.cc CONTENT "#include <boost/${name}/src.hpp>\n")
  add_library(boost_${name} STATIC ${CMAKE_BINARY_DIR}/boost_${name}.cc)
endforeach()
file(CONFIGURE OUTPUT toml.cc CONTENT "#define TOML_IMPLEMENTATION\n#include <toml++/toml.h>\n")
add_library(tomlplusplus STATIC ${CMAKE_BINARY_DIR}/toml.cc)
target_compile_definitions(tomlplusplus PRIVATE TOML_HEADER_ONLY=0)
foreach(name IN ITEMS boost_json boost_url tomlplusplus)
  target_include_directories(${name} SYSTEM PRIVATE ${CMAKE_INSTALL_PREFIX}/include)
  target_compile_features(${name} PRIVATE cxx_std_23)
endforeach()
install(TARGETS icudata boost_json boost_url tomlplusplus)
