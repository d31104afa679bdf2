# murmur-tiny-gguf, and the models that it writes at build time for the tests.

add_library(murmur_tiny_gguf STATIC
  atomic_file.cc gguf_writer.cc grammar_weights.cc model.cc tensor_encoding.cc vocabulary.cc
  weights.cc)
target_include_directories(murmur_tiny_gguf PUBLIC ${PROJECT_SOURCE_DIR}/tools)
target_link_libraries(murmur_tiny_gguf PRIVATE murmur_flags PUBLIC murmur_gguf)

add_executable(murmur-tiny-gguf main.cc)
target_link_libraries(murmur-tiny-gguf PRIVATE murmur_flags murmur_tiny_gguf CLI11::CLI11)

# tiny_model(FILE OPTION...) writes ${CMAKE_BINARY_DIR}/models/test/FILE when it is missing or older
# than the tool.
set(tiny_model_files)
function(tiny_model file)
  set(tiny_model_path ${CMAKE_BINARY_DIR}/models/test/${file})
  add_custom_command(OUTPUT ${tiny_model_path}
    COMMAND murmur-tiny-gguf --out ${tiny_model_path} ${ARGN}
    DEPENDS murmur-tiny-gguf
    COMMENT "Writing models/test/${file}" VERBATIM)
  set(tiny_model_files ${tiny_model_files} ${tiny_model_path} PARENT_SCOPE)
endfunction()

file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/models/test)
foreach(number 1 2 3 4)
  tiny_model(tiny-${number}.gguf --name tiny-${number} --seed ${number})
endforeach()
# Larger than the others, so that a client that reads its stream has time for other things.
tiny_model(tiny-endless.gguf --name tiny-endless --seed 5 --endless --ctx 65536
  --type q8_0 --layers 8 --embd 256 --heads 8 --ffn 1024)
tiny_model(no-bytes.gguf --name no-bytes --seed 6 --no-bytes)
# Always calls a tool.
tiny_model(caller.gguf --name caller --seed 7 --says
  [[<tool_call>\n{"name": "add", "arguments": {"a": 4, "b": 5}}\n</tool_call>]])
add_custom_target(tiny_models ALL DEPENDS ${tiny_model_files})

if(MURMUR_TESTS)
  add_executable(tiny_gguf_test
    gguf_writer_test.cc model_test.cc tensor_encoding_test.cc vocabulary_test.cc)
  target_link_libraries(tiny_gguf_test PRIVATE murmur_flags murmur_tiny_gguf GTest::gtest_main)
  add_test(NAME tiny_gguf COMMAND tiny_gguf_test)
  add_test(NAME tiny_gguf_cli
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli_test.sh ${CMAKE_CROSSCOMPILING_EMULATOR}
      $<TARGET_FILE:murmur-tiny-gguf>)
  set_tests_properties(tiny_gguf tiny_gguf_cli PROPERTIES LABELS unit)
  murmur_test_timeout(120 tiny_gguf tiny_gguf_cli)
endif()
