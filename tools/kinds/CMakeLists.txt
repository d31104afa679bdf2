# murmur-kinds, which trains the model of src/answers/kind.

add_library(murmur_kind_training STATIC training.cc)
target_include_directories(murmur_kind_training PUBLIC ${PROJECT_SOURCE_DIR}/tools)
target_link_libraries(murmur_kind_training PUBLIC murmur_answers PRIVATE murmur_flags)

add_executable(murmur-kinds main.cc)
target_link_libraries(murmur-kinds PRIVATE murmur_flags murmur_kind_training murmur_platform)

file(GLOB examples CONFIGURE_DEPENDS examples/*.txt)
set(weights ${PROJECT_SOURCE_DIR}/src/answers/kind/weights.bin)
add_custom_target(kind_weights COMMAND murmur-kinds train ${weights} ${examples}
  COMMENT "Training src/answers/kind/weights.bin" VERBATIM)

if(MURMUR_TESTS)
  add_executable(kind_training_test training_test.cc)
  target_link_libraries(kind_training_test PRIVATE murmur_flags murmur_kind_training
    GTest::gtest_main)
  add_test(NAME kind_training COMMAND kind_training_test)
  add_test(NAME kind_weights COMMAND murmur-kinds check ${weights} ${examples})
  set_tests_properties(kind_training kind_weights PROPERTIES LABELS unit)
  murmur_test_timeout(300 kind_training kind_weights)
endif()
