# The engine adapter with the bundled llama.cpp server.
add_executable(integration_engine_test engine_test.cc)
target_link_libraries(integration_engine_test PRIVATE murmur_flags murmur_engine GTest::gtest_main)
add_dependencies(integration_engine_test murmur tiny_models)
add_test(NAME integration_engine COMMAND integration_engine_test)
set_tests_properties(integration_engine PROPERTIES LABELS engine ENVIRONMENT
  "MURMUR_TEST_ENGINE=$<TARGET_FILE:murmur>;MURMUR_TEST_MODELS=${CMAKE_BINARY_DIR}/models/test")
murmur_test_timeout(300 integration_engine)
