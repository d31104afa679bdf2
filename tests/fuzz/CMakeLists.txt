# libFuzzer targets for all code that reads bytes from strangers. Needs clang (-DMURMUR_FUZZ=ON). The target
# `fuzzers` builds all of them.
add_custom_target(fuzzers)

function(murmur_fuzzer name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;SEEDS" ${ARGN})
  list(TRANSFORM ARG_DEPENDS PREPEND murmur_)
  add_executable(${name} ${name}.cc)
  target_compile_options(${name} PRIVATE -fsanitize=fuzzer)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  target_link_libraries(${name} PRIVATE murmur_flags ${ARG_DEPENDS})
  add_dependencies(fuzzers ${name})
  add_test(NAME ${name} COMMAND ${name} -max_total_time=120 -max_len=65536 -timeout=5
    -rss_limit_mb=2048 -print_final_stats=1 ${ARG_SEEDS})
  set_tests_properties(${name} PROPERTIES LABELS fuzz TIMEOUT 300)
endfunction()

murmur_fuzzer(text_fuzzer DEPENDS api json wire prompt answers)

set(gossip_seeds ${CMAKE_CURRENT_BINARY_DIR}/gossip_seeds)
murmur_fuzzer(gossip_fuzzer DEPENDS gossip base SEEDS ${gossip_seeds})
add_custom_command(TARGET gossip_fuzzer POST_BUILD VERBATIM
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/gossip_seeds.py
    ${PROJECT_SOURCE_DIR}/tests/data/gossip_packets.txt ${gossip_seeds})

murmur_fuzzer(pairing_fuzzer DEPENDS pairing crypto gossip base)

murmur_fuzzer(together_fuzzer)
target_sources(together_fuzzer PRIVATE ${PROJECT_SOURCE_DIR}/apps/engine/together/messages.cc
  ${PROJECT_SOURCE_DIR}/apps/engine/guessing/guesses.cc)

murmur_fuzzer(document_fuzzer DEPENDS documents language base)

murmur_fuzzer(sheet_fuzzer DEPENDS sheet platform base)
target_link_libraries(sheet_fuzzer PRIVATE Boost::json)

# The first byte has another meaning there, but the packets are still useful seeds.
murmur_fuzzer(membership_fuzzer DEPENDS membership gossip base SEEDS ${gossip_seeds})
add_dependencies(membership_fuzzer gossip_fuzzer)

# Bytes from clients, and answers of engines and peers.
set(http_seeds ${CMAKE_CURRENT_BINARY_DIR}/http_seeds)
murmur_fuzzer(http_fuzzer DEPENDS server net api base SEEDS ${http_seeds}/http)
murmur_fuzzer(answer_fuzzer DEPENDS engine peer net api base SEEDS ${http_seeds}/answer)
add_dependencies(answer_fuzzer http_fuzzer)
target_link_libraries(http_fuzzer PRIVATE Boost::json)
target_link_libraries(answer_fuzzer PRIVATE Boost::json)
add_custom_command(TARGET http_fuzzer POST_BUILD VERBATIM
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/http_seeds.py
    ${PROJECT_SOURCE_DIR}/src/api/streams/recorded_streams.h ${http_seeds})

# Uploads, and the request lines in them.
set(batch_seeds ${CMAKE_CURRENT_BINARY_DIR}/batch_seeds)
foreach(target multipart batch_line)
  murmur_fuzzer(${target}_fuzzer DEPENDS api base SEEDS ${batch_seeds}/${target})
  target_link_libraries(${target}_fuzzer PRIVATE Boost::json)
endforeach()
add_dependencies(batch_line_fuzzer multipart_fuzzer)
add_custom_command(TARGET multipart_fuzzer POST_BUILD VERBATIM
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/batch_seeds.py ${batch_seeds})
