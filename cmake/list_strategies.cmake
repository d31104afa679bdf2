# Writes the source OUT, which defines moa::kStrategies: every `constinit const Strategy` that a file in
# FOLDER defines. A static library cannot register them by itself, because the linker leaves out
# files that nothing refers to. Called by src/answers/CMakeLists.txt.
file(GLOB sources ${FOLDER}/*.cc)
list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
set(declarations "")
set(addresses "")
foreach(source IN LISTS sources)
  file(READ ${source} text)
  string(REGEX MATCHALL "\n(extern )?constinit const Strategy [A-Za-z0-9:]+" definitions "${text}")
  foreach(definition IN LISTS definitions)
    string(REGEX REPLACE ".* " "" name "${definition}")
    if(NOT name MATCHES "::")
      string(APPEND declarations "extern const Strategy ${name};\n")
    endif()
    string(APPEND addresses "&${name}, ")
  endforeach()
endforeach()
file(WRITE ${OUT} "#include \"answers/run/strategy.h\"
namespace murmur::moa {
${declarations}constexpr const Strategy* kListedStrategies[] = {${addresses}};
constinit const std::span<const Strategy* const> kStrategies{kListedStrategies};
}
")
