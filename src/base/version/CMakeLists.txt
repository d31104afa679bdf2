murmur_module(version)

# Runs in every build, and rewrites its files only if the version has changed.
set(write_version ${CMAKE_COMMAND} -DRELEASE=${PROJECT_VERSION} -DROOT=${PROJECT_SOURCE_DIR}
  -DOUT=${CMAKE_CURRENT_BINARY_DIR} -P ${PROJECT_SOURCE_DIR}/cmake/write_version.cmake)
add_custom_target(build_version COMMAND ${write_version}
  BYPRODUCTS murmur_build_version.h package_version.cmake
  COMMENT "Checking the version" VERBATIM)
add_dependencies(murmur_version build_version)
target_include_directories(murmur_version PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
# Also now: linters and editors read the header without a build.
execute_process(COMMAND ${write_version} COMMAND_ERROR_IS_FATAL ANY)

# cpack reads this file when it runs, so a package has the version of the program in it.
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_BINARY_DIR}/package_version.cmake CACHE INTERNAL "")
