# Finds the version of the sources in ROOT (src/base/version/README.md has the forms).
#
#   cmake -DRELEASE=0.3.0 -DROOT=FOLDER -DOUT=FOLDER -P write_version.cmake
#
# writes OUT/murmur_build_version.h and OUT/package_version.cmake, each only if its text changes.
cmake_minimum_required(VERSION 4.4)

# What the program and its package are made from.
set(source_folders apps cmake models packaging src web/public web/src)
set(source_files CMakeLists.txt CMakePresets.json scripts/lib.sh
  web/index.html web/package-lock.json web/vite.config.ts)
set(version_bytes_max 24)  # src/cluster/membership/node_meta.cc cuts a longer one

# Sets `result` to git's output, or to nothing if git is missing or fails.
function(ask_git result)
  execute_process(COMMAND git --no-optional-locks -C ${ROOT} ${ARGN} RESULT_VARIABLE status
    OUTPUT_VARIABLE output OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(NOT status EQUAL 0)
    set(output "")
  endif()
  set(${result} "${output}" PARENT_SCOPE)
endfunction()

# Sets `hash` from the names and contents of all sources, and `time` to that of the newest.
function(read_sources hash time)
  list(TRANSFORM source_folders REPLACE "(.+)" "${ROOT}/\\1/*" OUTPUT_VARIABLE patterns)
  file(GLOB_RECURSE names RELATIVE ${ROOT} ${patterns})
  set(contents "")
  set(newest 0)
  foreach(name IN LISTS names source_files)
    if(EXISTS "${ROOT}/${name}")  # not so an editor's lock, which is a link to nothing
      file(SHA256 "${ROOT}/${name}" content)
      string(APPEND contents "${name} ${content}\n")
      file(TIMESTAMP "${ROOT}/${name}" changed "%Y%m%d%H%M%S" UTC)
      if(changed STRGREATER newest)
        set(newest ${changed})
      endif()
    endif()
  endforeach()
  string(SHA256 all "${contents}")
  set(${hash} ${all} PARENT_SCOPE)
  set(${time} ${newest} PARENT_SCOPE)
endfunction()

unset(ENV{SOURCE_DATE_EPOCH})  # it would replace the times of the files
set(ENV{TZ} UTC0)
set(commit "")
# Without this test, an archive that is unpacked inside another repository would get its commit.
if(EXISTS ${ROOT}/.git)
  ask_git(commit rev-parse --verify HEAD)
endif()

if(commit STREQUAL "")
  read_sources(hash time)
  string(SUBSTRING ${hash} 0 12 hash)
  set(build s${hash})
else()
  string(SUBSTRING ${commit} 0 7 commit)
  set(build g${commit})
  ask_git(changes status --porcelain --untracked-files=all -- ${source_folders} ${source_files})
  if(changes STREQUAL "")
    ask_git(time log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S)
  else()
    read_sources(hash time)
    string(SUBSTRING ${hash} 0 6 hash)
    string(APPEND build .${hash})
  endif()
endif()

set(version ${RELEASE}+${build})
string(LENGTH ${version} bytes)
if(bytes GREATER version_bytes_max)
  message(FATAL_ERROR "The version ${version} has more than the ${version_bytes_max} bytes that "
    "gossip carries. Shorten the hashes in cmake/write_version.cmake.")
endif()
file(CONFIGURE OUTPUT ${OUT}/murmur_build_version.h
  CONTENT "#pragma once\n#define MURMUR_BUILD_VERSION \"${version}\"\n")
file(CONFIGURE OUTPUT ${OUT}/package_version.cmake
  CONTENT "set(CPACK_PACKAGE_VERSION ${RELEASE}+${time}.${build})\n")
