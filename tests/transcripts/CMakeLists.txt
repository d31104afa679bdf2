# Scenes of the pure core: one readable .txt per scene, run by transcript_test. MURMUR_REWRITE=1
# transcript_test writes the actual output into the files; read the diff before you keep it.
add_executable(transcript_test commands.cc narration.cc names.cc runner.cc script.cc stage.cc
  stage_orders.cc transcript_test.cc)
murmur_unity_build(transcript_test)
target_link_libraries(transcript_test PRIVATE murmur_flags murmur_node GTest::gtest)
target_include_directories(transcript_test PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_compile_definitions(transcript_test PRIVATE
  MURMUR_TRANSCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}")
add_test(NAME transcripts COMMAND transcript_test)
set_tests_properties(transcripts PROPERTIES LABELS unit)
murmur_test_timeout(120 transcripts)
