# Writes the file `copyright` of an installation: Murmur's licence, and the notices of everything
# that is compiled into its programs or shipped beside them. Each text comes from the source that
# the build has used, and a source that has lost its notice fails the build.
#
#   cmake -DPROJECT=FOLDER -DLLAMA_CPP=FOLDER -DHAS_PAGE=BOOL -DOUT=FILE -P THIS_FILE
#
# LLAMA_CPP is empty for a build without the engine. -DTARGET_DIR adds the libraries of a release,
# and -DVULKAN=FOLDER or -DMETAL=FOLDER a backend for GPUs.

cmake_minimum_required(VERSION 3.25)

function(add_notice title text)
  string(REPEAT "=" 80 line)
  string(STRIP "${text}" text)
  file(APPEND ${OUT}.part "${line}\n${title}\n${line}\n\n${text}\n\n")
endfunction()

function(add_file title path)
  file(READ ${path} text)
  add_notice("${title}" "${text}")
endfunction()

# Adds the part of a source file that begins with FIRST and ends before AFTER.
function(add_passage title path first after)
  file(READ ${path} text)
  string(FIND "${text}" "${first}" begin)
  if(begin EQUAL -1)
    message(FATAL_ERROR "${path} has no notice that begins with \"${first}\"; see where it is now")
  endif()
  string(SUBSTRING "${text}" ${begin} -1 text)
  string(FIND "${text}" "${after}" length)
  string(SUBSTRING "${text}" 0 ${length} text)
  add_notice("${title}" "${text}")
endfunction()

function(add_llama_cpp)
  add_file("llama.cpp and ggml" ${LLAMA_CPP}/LICENSE)
  if(VULKAN)
    add_passage("Vulkan's headers" ${VULKAN}/vulkan/vulkan.hpp "// Copyright" "\n\n")
    add_passage("SPIR-V's headers" ${VULKAN}/spirv/unified1/spirv.hpp "// " "\n\n")
  endif()
  if(METAL)
    add_notice("llama.cpp's Metal backend (libggml-metal.so, libggml-base.dylib)"
      "Built from llama.cpp by the project node-llama-cpp. The licence above applies.")
  endif()
  file(GLOB_RECURSE files RELATIVE ${LLAMA_CPP} ${LLAMA_CPP}/licenses/* ${LLAMA_CPP}/vendor/LICEN*)
  foreach(file IN LISTS files)
    add_file("In llama.cpp: ${file}" ${LLAMA_CPP}/${file})
  endforeach()
  set(cpu ${LLAMA_CPP}/ggml/src/ggml-cpu)
  set(vendor ${LLAMA_CPP}/vendor)
  add_passage("In llama.cpp: tinyBLAS" ${cpu}/llamafile/sgemm.cpp "// Copyright" "\n\n")
  add_passage("In llama.cpp: YaRN" ${cpu}/ops.cpp "// YaRN algorithm" "\nstatic")
  add_passage("In llama.cpp: stb_image" ${vendor}/stb/stb_image.h "This software is available" "*/")
  add_passage("In llama.cpp: miniaudio" ${vendor}/miniaudio/miniaudio.h
    "This software is available as a choice" "*/")
  add_passage("In llama.cpp: subprocess.h" ${vendor}/sheredom/subprocess.h "This is free" "*/")
  add_passage("In llama.cpp: base64.hpp" ${LLAMA_CPP}/common/base64.hpp "This is free" "*/")
  add_passage("In llama.cpp: SHA-1" ${vendor}/hash/sha1/sha1.c "SHA-1 in C" "\n\n")
endfunction()

# Adds a library whose headers hold code. Small images of Debian leave /usr/share/doc out.
function(add_debian_package name package licence)
  set(path /usr/share/doc/${package}/copyright)
  if(EXISTS ${path})
    add_file("${name}" ${path})
  else()
    message(WARNING "${path} is missing, so the installation only names the licence of ${name}")
    add_notice("${name}" "Under the licence ${licence}; its text is in Debian's package ${package}.")
  endif()
endfunction()

# Adds the libraries that scripts/targets.sh has built, and those of the compiler.
function(add_static_libraries)
  set(sources ${TARGET_DIR}/../sources)
  file(STRINGS ${sources}/versions packages)
  list(FILTER packages EXCLUDE REGEX "^googletest")
  foreach(package IN LISTS packages)
    string(REGEX REPLACE " .*" "" name "${package}")
    file(GLOB notices ${sources}/${name}/debian/copyright ${sources}/${name}/COPYING
      ${sources}/${name}/LICENSE ${sources}/${name}/LICENSE.md)
    if(NOT notices)
      message(FATAL_ERROR "${sources}/${name} has no licence file")
    endif()
    foreach(notice IN LISTS notices)
      add_file("${package}" ${notice})
    endforeach()
  endforeach()
  add_notice("The sources of the libraries above"
    "They are Debian's source packages of these names and versions, unchanged. uchardet is used under
the Mozilla Public License 1.1. libseccomp, in the programs for Linux, is under the GNU LGPL 2.1;
scripts/release in Murmur's source links the programs with another version of it.")
  add_file("GNU LGPL 2.1" /usr/share/common-licenses/LGPL-2.1)
  add_notice("The C++ library" "That of GCC with its Runtime Library Exception, or that of LLVM with
its exceptions. Neither asks for a notice in compiled programs.")
  if(TARGET_DIR MATCHES "windows")
    add_debian_package(MinGW-w64 mingw-w64-common "ZPL-2.1 and MIT")
  endif()
endfunction()

# Adds the dependencies in a package.json, and theirs. Vite only builds the page.
function(add_npm_dependencies folder)
  file(READ ${folder}/package.json manifest)
  string(JSON count ERROR_VARIABLE has_none LENGTH "${manifest}" dependencies)
  if(has_none OR count EQUAL 0)
    return()
  endif()
  math(EXPR last "${count} - 1")
  foreach(index RANGE ${last})
    string(JSON name MEMBER "${manifest}" dependencies ${index})
    if(name STREQUAL "vite")
      continue()
    endif()
    set(package ${PROJECT}/web/node_modules/${name})
    file(GLOB files ${package}/LICEN*)
    if(NOT files)
      message(FATAL_ERROR "${package} has no licence file; if the folder is missing, run npm ci in web")
    endif()
    foreach(file IN LISTS files)
      add_file("In the page for browsers: ${name}" ${file})
    endforeach()
    add_npm_dependencies(${package})
  endforeach()
endfunction()

file(REMOVE ${OUT}.part)
add_file("Murmur and its bundled models" ${PROJECT}/LICENSE)
if(LLAMA_CPP)
  add_llama_cpp()
endif()
add_debian_package(CLI11 libcli11-dev BSD-3-Clause)
add_debian_package(spdlog libspdlog-dev MIT)
add_debian_package(fmt libfmt-dev MIT)
add_debian_package(toml++ libtomlplusplus-dev MIT)
add_notice(Boost "Under the Boost Software License 1.0, which asks for no notice in compiled programs.")
if(TARGET_DIR)
  add_static_libraries()
endif()
if(HAS_PAGE)
  add_npm_dependencies(${PROJECT}/web)
endif()
file(RENAME ${OUT}.part ${OUT})
