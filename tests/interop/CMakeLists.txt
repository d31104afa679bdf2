add_executable(bare_member bare_member.cc gossip_member.cc)
target_include_directories(bare_member PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(bare_member PRIVATE murmur_flags murmur_peer murmur_membership murmur_gossip)
