# murmur_patched_copy(SOURCE folder PATCHES folder COPY folder [EXCLUDE regex])
#
# Makes COPY equal to SOURCE with every PATCHES/*.patch applied, in the order of their names. Files
# whose path below SOURCE matches EXCLUDE are left out. SOURCE is only read. A file of COPY is written
# only if its content changes, so that nothing else is compiled again. Patches may change and add
# files. A patch that does not apply is a fatal error, and leaves COPY as it was.

find_program(MURMUR_GIT git REQUIRED NO_CMAKE_FIND_ROOT_PATH)

# Copies the files that `patches` name from `source` to the empty folder `stage`, and patches them.
function(murmur_apply_patches source stage patches)
  foreach(patch IN LISTS patches)
    file(STRINGS ${patch} paths REGEX "^--- a/")
    list(TRANSFORM paths REPLACE "^--- a/([^\t]*).*" "\\1")
    foreach(path IN LISTS paths)
      if(EXISTS ${source}/${path} AND NOT EXISTS ${stage}/${path})
        configure_file(${source}/${path} ${stage}/${path} COPYONLY)
      endif()
    endforeach()
    # Inside a repository, such as Murmur's own, git would skip the paths without a word.
    execute_process(
      COMMAND ${CMAKE_COMMAND} -E env GIT_DIR=${stage}/no-repository
        ${MURMUR_GIT} apply --whitespace=nowarn ${patch}
      WORKING_DIRECTORY ${stage} RESULT_VARIABLE status OUTPUT_VARIABLE output ERROR_VARIABLE output)
    if(NOT status EQUAL 0)
      message(FATAL_ERROR "The patch ${patch} does not apply to ${source}:\n${output}"
        "Use the pinned source, which scripts/setup fetches, or adapt the patch (docs/dev/llama_cpp.md).")
    endif()
  endforeach()
endfunction()

function(murmur_patched_copy)
  cmake_parse_arguments(ARG "" "SOURCE;PATCHES;COPY;EXCLUDE" "" ${ARGN})
  if(CMAKE_SCRIPT_MODE_FILE)
    file(GLOB patches ${ARG_PATCHES}/*.patch)
  else()
    file(GLOB patches CONFIGURE_DEPENDS ${ARG_PATCHES}/*.patch)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patches})
  endif()

  set(stage ${ARG_COPY}.stage)
  file(REMOVE_RECURSE ${stage})
  file(MAKE_DIRECTORY ${stage})
  murmur_apply_patches(${ARG_SOURCE} ${stage} "${patches}")

  file(GLOB_RECURSE paths RELATIVE ${ARG_SOURCE} ${ARG_SOURCE}/*)
  if(ARG_EXCLUDE)
    list(FILTER paths EXCLUDE REGEX "${ARG_EXCLUDE}")
  endif()
  file(GLOB_RECURSE patched RELATIVE ${stage} ${stage}/*)
  list(APPEND paths ${patched})
  list(REMOVE_DUPLICATES paths)

  file(GLOB_RECURSE outdated RELATIVE ${ARG_COPY} ${ARG_COPY}/*)
  list(REMOVE_ITEM outdated ${paths})
  foreach(path IN LISTS outdated)
    file(REMOVE ${ARG_COPY}/${path})
  endforeach()

  foreach(path IN LISTS paths)
    set(from ${ARG_SOURCE})
    if(path IN_LIST patched)
      set(from ${stage})
    endif()
    cmake_path(GET path PARENT_PATH folder)
    file(MAKE_DIRECTORY ${ARG_COPY}/${folder})
    file(COPY_FILE ${from}/${path} ${ARG_COPY}/${path} ONLY_IF_DIFFERENT)
  endforeach()
  file(REMOVE_RECURSE ${stage})
endfunction()
