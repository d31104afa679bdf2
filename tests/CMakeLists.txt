find_package(Python3 3.15 REQUIRED COMPONENTS Interpreter)
add_test(NAME layering
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/layering_test.py ${PROJECT_SOURCE_DIR})
add_test(NAME layering_selftest
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/layering_selftest.py)
set_tests_properties(layering layering_selftest PROPERTIES LABELS style)
murmur_test_timeout(120 layering layering_selftest)

add_test(NAME links COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
set_tests_properties(links PROPERTIES LABELS style)
murmur_test_timeout(120 links)

add_test(NAME patched_copy
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/patched_copy_test.py)
set_tests_properties(patched_copy PROPERTIES LABELS python)
murmur_test_timeout(120 patched_copy)

add_test(NAME patch_limits
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/patch_limits_test.py)
set_tests_properties(patch_limits PROPERTIES LABELS style)
murmur_test_timeout(120 patch_limits)

# The training's questions and panels, which need no PyTorch.
add_test(NAME skills
  COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tools/train/skills_test.py)
set_tests_properties(skills PROPERTIES LABELS python)
murmur_test_timeout(120 skills)

# Tests how the results of llama.cpp's server tests are compared; `scripts/test --all` runs those.
add_test(NAME llama_suite_outcomes
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/llama_suite/outcomes_test.py)
set_tests_properties(llama_suite_outcomes PROPERTIES LABELS python)
murmur_test_timeout(120 llama_suite_outcomes)

add_test(NAME benchmarks
  COMMAND ${Python3_EXECUTABLE} -B -m unittest discover -s ${PROJECT_SOURCE_DIR}/research
          -p *_test.py)
set_tests_properties(benchmarks PROPERTIES LABELS python)
murmur_test_timeout(120 benchmarks)

add_subdirectory(gossip)
add_subdirectory(transcripts)
add_subdirectory(simulation)
if(MURMUR_FUZZ)
  add_subdirectory(fuzz)
endif()
if(NOT LINUX)  # the rest watches real processes through /proc
  return()
endif()
if(MURMUR_BUNDLED_ENGINE)
  add_subdirectory(integration)
  add_subdirectory(kernels)
  if(NOT WIN32)
    add_subdirectory(gpu)
  endif()
endif()

# What the JavaScript tests start or install. scripts/test builds the rest while they run.
add_custom_target(story_programs)
add_dependencies(story_programs murmur man_page tiny_models)
if(MURMUR_BUNDLED_ENGINE)
  add_dependencies(story_programs kernels_model)
endif()
