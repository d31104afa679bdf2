# murmur-kinds, which trains the model of src/answers/kind.

add_library(murmur_kind_training STATIC training.cc)
target_include_directories(murmur_kind_training PUBLIC ${PROJECT_SOURCE_DIR}/tools)
target_link_libraries(murmur_kind_training PUBLIC murmur_answers PRIVATE murmur_flags)

add_executable(murmur-kinds main.cc)
target_link_libraries(murmur-kinds PRIVATE murmur_flags murmur_kind_training murmur_platform)

add_custom_target(kind_weights COMMENT "Training the models of src/answers/kind")
set(model_files weights requests replies cues)
set(model_folders examples requests replies cues)
foreach(file folder IN ZIP_LISTS model_files model_folders)
  file(GLOB examples CONFIGURE_DEPENDS ${folder}/*.txt)
  set(weights ${PROJECT_SOURCE_DIR}/src/answers/kind/${file}.bin)
  add_custom_command(TARGET kind_weights POST_BUILD
    COMMAND murmur-kinds train ${weights} ${examples} VERBATIM)
  if(MURMUR_TESTS)
    add_test(NAME kind_${file} COMMAND murmur-kinds check ${weights} ${examples})
  endif()
endforeach()

if(MURMUR_TESTS)
  add_executable(kind_training_test training_test.cc)
  target_link_libraries(kind_training_test PRIVATE murmur_flags murmur_kind_training
    GTest::gtest_main)
  add_test(NAME kind_training COMMAND kind_training_test)
  set(tests kind_training kind_weights kind_requests kind_replies kind_cues)
  set_tests_properties(${tests} PROPERTIES LABELS unit)
  murmur_test_timeout(300 ${tests})
endif()
