# One folder of src/ as one static library.
#
#   murmur_module(queueing DEPENDS base)
#
# takes every .cc of the folder and its subfolders except *_test.cc as the library `murmur_queueing`,
# and every *_test.cc as one test program `queueing_test`. A subfolder with a CMakeLists.txt is a library of
# its own. DEPENDS names the only libraries whose
# headers it may include; tests/layering_test.py holds the #includes to the same table. LIBRARIES are outside
# libraries; TEST_DEPENDS are modules that only the tests see. TEST_LABELS say what runs under which
# sanitizer: `unit` (the default) and `sim` under ASan and UBSan, `net` under TSan. With MOSTLY_WAITS, for
# modules whose time goes to sockets and models, a release build uses -O1, which compiles a third faster.
# With MURMUR_QUICK_BUILD they are not optimised at all. Neither are tests, except simulations.

add_library(murmur_flags INTERFACE)
target_compile_options(murmur_flags INTERFACE
  -Wall -Wextra -Wconversion -Wshadow
  # A release's compilers, and those of a Mac, are not the ones whose warnings are tested.
  $<$<AND:$<PLATFORM_ID:Linux>,$<NOT:$<BOOL:${MURMUR_TARGET_DIR}>>>:-Werror>
  # Fields that a designated initializer leaves out have their defaults: that is what they are for.
  -Wno-missing-field-initializers
  # g++ 12 sees uninitialized members in every std::variant that it inlines; clang and the sanitizers
  # look for the real ones.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
  # and overlapping copies in "literal" + std::string at -O3.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
  # and a mismatch in Asio's recycled coroutine frames, where it does not inline everything.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>
  # Same numbers under g++ and clang: the simulator's trace hash depends on it.
  -ffp-contract=off)
# In `for (auto it : f(a || g(Temporary())))`, g++ 16.2 destroys the temporary even if it was never
# made. So temporaries there end before the loop, as they do with the compilers for Windows and ARM.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 15)
  target_compile_options(murmur_flags INTERFACE -fno-range-for-ext-temps)
endif()
if(MURMUR_SANITIZE)
  target_compile_options(murmur_flags INTERFACE
    -fsanitize=${MURMUR_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer
    # Asio's fences are not seen by g++'s TSan; nothing here relies on them between threads.
    $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  target_link_options(murmur_flags INTERFACE -fsanitize=${MURMUR_SANITIZE})
endif()

# A file that is compiled alone spends most of its time on Boost's headers. A unity build reads them once for
# several files; names in anonymous namespaces are then unique within a module. With 30 files at a time, most
# modules are one unit, which takes a compiler of up to 1.1 GiB.
if(MURMUR_UNITY_BUILD)
  # Files that others include are not "the main file" any more, which this warning goes by.
  target_compile_options(murmur_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  # clang would count the private names of a unit's other files; the preset `includes` has this warning.
  target_compile_options(murmur_flags INTERFACE $<$<CXX_COMPILER_ID:Clang,AppleClang>:-Wno-shadow>)
endif()

# Large units take a compiler of up to 1.5 GiB. Other builds than a release, and machines with little memory for
# each core, keep the small ones.
cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR needed_mib "1024 + 1280 * ${cores}")
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND memory_mib GREATER_EQUAL needed_mib)
  set(murmur_has_large_units ON)
  # g++ collects its garbage later, which gives the same code sooner.
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=524288>)
endif()

# murmur_unity_build(TARGET [MOST]): compiles the sources that TARGET has at the end of its folder as the fewest
# even units of at most 30 files, or of MOST where units may be large. Generated sources stay alone.
#
# CMake's own unity files name their members by absolute paths, so ccache would not know them in another clone.
function(murmur_unity_build target)
  set(most 30)
  if(ARGC GREATER 1 AND murmur_has_large_units)
    set(most ${ARGV1})
  endif()
  if(MURMUR_UNITY_BUILD)
    cmake_language(EVAL CODE "cmake_language(DEFER CALL murmur_write_units ${target} ${most})")
  endif()
endfunction()

function(murmur_write_units target most)
  get_target_property(sources ${target} SOURCES)
  set(lines "")
  foreach(source IN LISTS sources)
    get_source_file_property(is_generated ${source} GENERATED)
    if(NOT is_generated)
      list(REMOVE_ITEM sources ${source})
      cmake_path(ABSOLUTE_PATH source NORMALIZE)
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
      list(APPEND lines "#include \"${source}\"\n")
    endif()
  endforeach()

  list(LENGTH lines files)
  math(EXPR units "(${files} + ${most} - 1) / ${most}")
  foreach(number RANGE 1 ${units})
    math(EXPR first "(${number} - 1) * ${files} / ${units}")
    math(EXPR size "${number} * ${files} / ${units} - ${first}")
    list(SUBLIST lines ${first} ${size} members)
    string(JOIN "" text ${members})
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/units/${target}-${number}.cxx)
    file(CONFIGURE OUTPUT ${unit} CONTENT "@text@" @ONLY)
    set_source_files_properties(${unit} PROPERTIES INCLUDE_DIRECTORIES ${PROJECT_SOURCE_DIR})
    list(APPEND sources ${unit})
  endforeach()
  set_target_properties(${target} PROPERTIES SOURCES "${sources}")
endfunction()

# murmur_test_timeout(SECONDS TEST...): on a quiet processor. CTest cannot see progress, so its limit
# allows for a busy one, and only ends a hang. An emulator or a sanitizer takes many times as long.
function(murmur_test_timeout seconds)
  if(CMAKE_CROSSCOMPILING_EMULATOR OR MURMUR_SANITIZE)
    math(EXPR seconds "${seconds} * 30")
  else()
    math(EXPR seconds "${seconds} * 10")
  endif()
  set_tests_properties(${ARGN} PROPERTIES TIMEOUT ${seconds})
endfunction()

# murmur_posix_names(TEST_PROGRAM): on Windows, gives it setenv() and the like.
function(murmur_posix_names target)
  if(WIN32)
    target_compile_options(${target} PRIVATE
      "SHELL:-include ${PROJECT_SOURCE_DIR}/tests/windows/posix_names.h")
  endif()
endfunction()

# Subfolders with these names hold what only other systems than the target compile.
if(WIN32)
  set(murmur_other_systems "posix|linux|macos")
elseif(APPLE)
  set(murmur_other_systems "windows|linux")
else()
  set(murmur_other_systems "windows|macos")
endif()

add_custom_target(net_tests)  # the test programs with the label `net`

function(murmur_module name)
  cmake_parse_arguments(ARG "MOSTLY_WAITS" "" "DEPENDS;LIBRARIES;TEST_DEPENDS;TEST_LABELS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
  file(GLOB inner_libraries */CMakeLists.txt */*/CMakeLists.txt)
  foreach(inner IN LISTS inner_libraries)
    cmake_path(GET inner PARENT_PATH folder)
    file(GLOB_RECURSE its_sources ${folder}/*.cc)
    list(REMOVE_ITEM sources ${its_sources})
  endforeach()
  list(FILTER sources EXCLUDE REGEX "/(${murmur_other_systems})/[^/]*$")
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")

  if(sources)
    add_library(murmur_${name} STATIC ${sources})
    set(visibility PUBLIC)
    target_link_libraries(murmur_${name} PRIVATE murmur_flags)
    if(ARG_MOSTLY_WAITS)
      if(MURMUR_QUICK_BUILD)
        target_compile_options(murmur_${name} PRIVATE -O0)
      else()
        target_compile_options(murmur_${name} PRIVATE $<$<CONFIG:Release>:-O1>)
      endif()
      murmur_unity_build(murmur_${name} 64)
    else()
      murmur_unity_build(murmur_${name} 36)
    endif()
  else()
    add_library(murmur_${name} INTERFACE)
    set(visibility INTERFACE)
  endif()
  target_include_directories(murmur_${name} ${visibility} ${PROJECT_SOURCE_DIR}/src)
  list(TRANSFORM ARG_DEPENDS PREPEND murmur_)
  target_link_libraries(murmur_${name} ${visibility} ${ARG_DEPENDS} ${ARG_LIBRARIES})

  if(MURMUR_TESTS AND tests)
    list(TRANSFORM ARG_TEST_DEPENDS PREPEND murmur_)
    add_executable(${name}_test ${tests})
    murmur_unity_build(${name}_test)
    target_link_libraries(${name}_test PRIVATE murmur_flags murmur_${name} ${ARG_TEST_DEPENDS}
      GTest::gtest_main)
    murmur_posix_names(${name}_test)
    add_test(NAME ${name} COMMAND ${name}_test)
    if(WIN32)
      set(patterns ${PROJECT_SOURCE_DIR}/tests/windows/not_on_windows.txt)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patterns})
      file(STRINGS ${patterns} left_out REGEX "^[A-Z]")
      list(JOIN left_out ":" left_out)
      set_tests_properties(${name} PROPERTIES ENVIRONMENT GTEST_FILTER=-${left_out})
    endif()
    if(NOT ARG_TEST_LABELS)
      set(ARG_TEST_LABELS unit)
    endif()
    if("net" IN_LIST ARG_TEST_LABELS)
      add_dependencies(net_tests ${name}_test)
    endif()
    # The linker takes a template's copy from the tests first, so -O0 would slow a simulation too.
    if(NOT "sim" IN_LIST ARG_TEST_LABELS)
      target_compile_options(${name}_test PRIVATE -O0)
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${ARG_TEST_LABELS}")
    murmur_test_timeout(120 ${name})
  endif()
endfunction()

# murmur_embed(NAME FILE SPACE::CONSTANT) gives the library murmur_NAME the bytes of a file, as a
# std::string_view in the namespace murmur::SPACE.
function(murmur_embed name file constant)
  set(script ${PROJECT_SOURCE_DIR}/cmake/embed_weights.cmake)
  set(data ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  string(REGEX MATCH "(.*)::(.*)" constant ${constant})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${CMAKE_MATCH_2}.cc)
  add_custom_command(OUTPUT ${source} DEPENDS ${data} ${script}
    COMMAND ${CMAKE_COMMAND} -DWEIGHTS=${data} -DSPACE=${CMAKE_MATCH_1} -DNAME=${CMAKE_MATCH_2}
      -DOUT=${source} -P ${script}
    COMMENT "Embedding ${file}" VERBATIM)
  target_sources(murmur_${name} PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
