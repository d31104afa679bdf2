add_executable(murmur-lab main.cc)
target_link_libraries(murmur-lab PRIVATE murmur_flags murmur_cli murmur_commands)
add_dependencies(murmur-lab murmur)  # its nodes and engines
