# murmur_engine_sources(TARGET LEVEL): llama.cpp's server, with kernels of that level.
function(murmur_engine_sources target level)
  set(sources engine.cc engine_level.cc gpu.cc measure_speed.cc quantise.cc rpc_worker.cc)
  list(TRANSFORM sources PREPEND ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/)
  target_sources(${target} PRIVATE ${sources})
  target_link_libraries(${target} PRIVATE murmur_flags murmur_engine_threads murmur_engine_chat
    murmur_engine_lend murmur_engine_partners llama-server-impl ggml)
  target_compile_definitions(${target} PRIVATE MURMUR_ENGINE_LEVEL="${level}")
  if(MURMUR_SHADERS_DIR AND MURMUR_GPU)
    add_dependencies(${target} gpu_backend)
  endif()
endfunction()

# murmur_engine(LEVEL): the program lib/murmur/engine-LEVEL. Compiles the library ggml-cpu again for that
# level. Its objects come first when the program is linked, so nothing is taken from the library.
function(murmur_engine level)
  set(kernels ggml-cpu-${level})
  get_target_property(folder ggml-cpu SOURCE_DIR)
  get_target_property(sources ggml-cpu SOURCES)
  list(TRANSFORM sources PREPEND ${folder}/)
  add_library(${kernels} OBJECT ${sources})
  target_include_directories(${kernels} PRIVATE $<TARGET_PROPERTY:ggml-cpu,INCLUDE_DIRECTORIES>)
  target_compile_definitions(${kernels} PRIVATE $<TARGET_PROPERTY:ggml-cpu,COMPILE_DEFINITIONS>)
  target_compile_options(${kernels} PRIVATE ${murmur_flags_${level}})
  set_target_properties(${kernels} PROPERTIES CXX_STANDARD 17)  # like the library itself

  add_executable(engine-${level} engine_main.cc $<TARGET_OBJECTS:${kernels}>)
  murmur_engine_sources(engine-${level} ${level})
  set_target_properties(engine-${level} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib/murmur)
  if(WIN32)  # An engine never calls ICU, but this linker would keep its 31 MB of data.
    target_link_options(engine-${level} PRIVATE LINKER:--defsym=icudt72_dat=__ImageBase)
  endif()
  install(TARGETS engine-${level} RUNTIME DESTINATION lib/murmur)
  add_dependencies(engines engine-${level})
endfunction()

if(MURMUR_BUNDLED_ENGINE)
  include(${PROJECT_SOURCE_DIR}/cmake/gpu_backend.cmake)

  # Every program that links this and computes with ggml leaves busy cores to other programs.
  add_library(murmur_engine_threads OBJECT engine_threads.cc)
  target_link_libraries(murmur_engine_threads PRIVATE murmur_flags PUBLIC murmur_engine)
  target_include_directories(murmur_engine_threads PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
  target_include_directories(murmur_engine_threads SYSTEM PUBLIC
    ${murmur_llama_cpp}/ggml/include ${murmur_llama_cpp}/ggml/src ${murmur_patches})

  # Adapts conversations to the model's template before llama.cpp's server renders them, and the
  # server's errors; limits grammars; makes the tokens for a reranker; stops unwanted steps.
  add_library(murmur_engine_chat OBJECT any_order.cc call_grammar.cc engine_chat.cc chat_manners.cc
    client_errors.cc giving_way.cc grammar_guard.cc hooks.cc job.cc pictures.cc text_pairs.cc)
  target_link_libraries(murmur_engine_chat PRIVATE murmur_flags PUBLIC murmur_base murmur_api murmur_engine)
  target_include_directories(murmur_engine_chat SYSTEM PUBLIC
    $<TARGET_PROPERTY:server-context,INCLUDE_DIRECTORIES> ${murmur_llama_cpp}/tools/server
    ${murmur_llama_cpp}/vendor ${murmur_llama_cpp}/ggml/src ${murmur_patches})
  target_compile_definitions(murmur_engine_chat PRIVATE
    $<TARGET_PROPERTY:server-context,COMPILE_DEFINITIONS>)
  target_compile_options(murmur_engine_chat PRIVATE $<$<CONFIG:Release>:-O1>)
  murmur_unity_build(murmur_engine_chat)

  add_subdirectory(lend)

  add_library(murmur_engine_partners OBJECT partners.cc side_questions.cc slot_observer.cc slot_rules.cc
    guessing/call.cc guessing/guesser.cc guessing/guesses.cc guessing/vocabulary.cc
    guessing/head.cc guessing/sources.cc guessing/tool_calls.cc guessing/worth.cc guessing/writing.cc
    states/ahead.cc states/exchange.cc states/keeper.cc states/slots.cc states/state_file.cc
    states/store.cc together/graph.cc together/messages.cc together/model.cc together/partner.cc
    together/pipeline.cc together/plan.cc together/writer.cc)
  target_link_libraries(murmur_engine_partners PRIVATE murmur_flags
    PUBLIC murmur_engine_chat murmur_engine_threads murmur_states murmur_version)
  target_compile_definitions(murmur_engine_partners PRIVATE
    $<TARGET_PROPERTY:server-context,COMPILE_DEFINITIONS>)
  target_include_directories(murmur_engine_partners SYSTEM PRIVATE ${murmur_llama_cpp}/src)
  # Its time goes to ggml and the kernel.
  target_compile_options(murmur_engine_partners PRIVATE $<$<CONFIG:Release>:-O1>)
  murmur_unity_build(murmur_engine_partners)

  # Here, because an emulator runs it in a build without tests.
  add_executable(attention_test attention_test.cc)
  target_link_libraries(attention_test PRIVATE murmur_flags ggml)
  target_include_directories(attention_test SYSTEM PRIVATE ${murmur_llama_cpp}/ggml/include
    ${murmur_llama_cpp}/ggml/src ${murmur_patches})  # the linter reads the kernels with these
  if(NOT MURMUR_TESTS)
    set_target_properties(attention_test PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()

  if(MURMUR_PORTABLE)
    add_custom_target(engines)
    set(other_levels ${murmur_engine_levels})
    list(REMOVE_ITEM other_levels ${murmur_own_level})
    foreach(level IN LISTS other_levels)
      murmur_engine(${level})
    endforeach()
  endif()
endif()

if(MURMUR_TESTS AND MURMUR_BUNDLED_ENGINE)
  add_executable(engine_threads_test engine_threads_test.cc)
  target_link_libraries(engine_threads_test PRIVATE murmur_flags murmur_engine_threads ggml
    GTest::gtest_main)
  add_test(NAME engine_threads COMMAND engine_threads_test)
  set_tests_properties(engine_threads PROPERTIES LABELS unit)
  murmur_test_timeout(60 engine_threads)

  add_executable(gpu_choice_test gpu_choice_test.cc)
  target_link_libraries(gpu_choice_test PRIVATE murmur_flags ggml GTest::gtest_main)
  target_include_directories(gpu_choice_test SYSTEM PRIVATE ${murmur_llama_cpp}/ggml/include)
  add_test(NAME gpu_choice COMMAND gpu_choice_test)
  set_tests_properties(gpu_choice PROPERTIES LABELS unit)
  murmur_test_timeout(60 gpu_choice)

  add_executable(engine_chat_test engine_chat_test.cc chat_manners_test.cc giving_way_test.cc
    guessing/guessing_test.cc guessing/tool_calls_test.cc
    hooks_test.cc pictures_test.cc products_test.cc slot_rules_test.cc states/slots_test.cc
    together/together_test.cc)
  murmur_unity_build(engine_chat_test)
  target_link_libraries(engine_chat_test PRIVATE murmur_flags murmur_engine_chat
    murmur_engine_threads murmur_engine_partners server-context GTest::gtest_main)
  murmur_posix_names(engine_chat_test)
  add_test(NAME engine_chat COMMAND engine_chat_test)
  set_tests_properties(engine_chat PROPERTIES LABELS unit ENVIRONMENT
    "MURMUR_TEMPLATES=${MURMUR_LLAMA_CPP_DIR}/models/templates;MURMUR_STUDENT=${PROJECT_SOURCE_DIR}/models/student.gguf;MURMUR_PICTURES=${PROJECT_SOURCE_DIR}/tests/data/pictures")
  # A patch may name a test that has been renamed.
  set_tests_properties(engine_chat PROPERTIES FAIL_REGULAR_EXPRESSION "Running 0 tests")
  murmur_test_timeout(120 engine_chat)

  # The kernels give the same bits with VNNI, which this machine need not have.
  murmur_best_level(best_level)
  if(best_level MATCHES "^avx")
    foreach(program products_avx2 products_vnni)
      add_executable(${program} vnni_test.cc)
      target_link_libraries(${program} PRIVATE ggml)
      target_include_directories(${program} SYSTEM PRIVATE ${murmur_patches}
        ${murmur_llama_cpp}/ggml/include ${murmur_llama_cpp}/ggml/src ${murmur_llama_cpp}/ggml/src/ggml-cpu)
      target_compile_options(${program} PRIVATE ${murmur_flags_avx2} -O0)
    endforeach()
    target_compile_definitions(products_vnni PRIVATE EMULATES_VNNI)
    add_test(NAME vnni COMMAND sh -c [["$0" >avx2.txt && "$1" >vnni.txt && diff avx2.txt vnni.txt]]
      $<TARGET_FILE:products_avx2> $<TARGET_FILE:products_vnni>)
  endif()
endif()
