# Builds the page and writes its files into a C++ source (src/server/admin/page.h). Called by cmake/page.cmake.

function(run)
  execute_process(COMMAND ${ARGV} WORKING_DIRECTORY ${WEB} RESULT_VARIABLE status
    OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(status)
    message(FATAL_ERROR "${output}\nThe page could not be built. -DMURMUR_NPM= builds without it.")
  endif()
endfunction()

set(entries)
if(NPM)
  file(SHA256 ${WEB}/package-lock.json wanted)
  set(stamp ${WEB}/node_modules/.installed)
  if(EXISTS ${stamp})
    file(READ ${stamp} installed)
  endif()
  if(NOT "${installed}" STREQUAL wanted)
    run(${NPM} ci --ignore-scripts --no-audit --no-fund)
    file(WRITE ${stamp} ${wanted})
  endif()
  run(${NPM} run build -- --outDir ${OUT} --emptyOutDir)

  file(GLOB files ${OUT}/*)
  foreach(file ${files})
    run(gzip -9 -n ${file})
    get_filename_component(name ${file} NAME)
    file(READ ${file}.gz bytes HEX)
    string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
    # Long literals: a compiler reads them much faster than lists of numbers.
    string(APPEND entries "    {\"${name}\", \"${bytes}\"sv},\n")
  endforeach()
endif()

file(WRITE ${SOURCE} "// Made by cmake/make_page.cmake.
#include <span>
#include <string_view>
#include <vector>

#include \"server/admin/page.h\"

namespace murmur::http {

std::span<const PageFile> page_files() {
  using namespace std::literals;
  static const std::vector<PageFile> kFiles{
${entries}  };
  return kFiles;
}

}  // namespace murmur::http
")
