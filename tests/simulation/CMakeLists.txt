# A small swarm, and a short run of every scenario: fast enough for every change.
add_executable(swarm_test swarm_test.cc scenarios_test.cc)
target_compile_definitions(swarm_test PRIVATE
  MURMUR_SCENARIOS="${PROJECT_SOURCE_DIR}/scenarios")
target_link_libraries(swarm_test PRIVATE murmur_flags murmur_sim murmur_commands GTest::gtest_main)
add_test(NAME swarm COMMAND swarm_test)
set_tests_properties(swarm PROPERTIES LABELS sim)
murmur_test_timeout(300 swarm)

# Many worlds with random options. Label `long`: scripts/test --all.
add_executable(long_simulation_test long_simulation_test.cc)
target_link_libraries(long_simulation_test PRIVATE murmur_flags murmur_sim GTest::gtest_main)
add_test(NAME long_simulation COMMAND long_simulation_test)
set_tests_properties(long_simulation PROPERTIES LABELS long TIMEOUT 1800)

add_executable(critical_rate_test critical_rate_test.cc)
target_link_libraries(critical_rate_test PRIVATE murmur_flags murmur_sim GTest::gtest_main)
add_test(NAME critical_rate COMMAND critical_rate_test)
set_tests_properties(critical_rate PROPERTIES LABELS long TIMEOUT 1800)
