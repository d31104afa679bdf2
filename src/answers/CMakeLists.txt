murmur_module(answers DEPENDS base prompt text LIBRARIES ICU::i18n ICU::uc)

file(GLOB strategies CONFIGURE_DEPENDS strategies/*.cc)
set(list_strategies ${PROJECT_SOURCE_DIR}/cmake/list_strategies.cmake)
set(strategy_list ${CMAKE_CURRENT_BINARY_DIR}/strategy_list.cc)
add_custom_command(OUTPUT ${strategy_list} DEPENDS ${strategies} ${list_strategies}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/strategies -DOUT=${strategy_list}
    -P ${list_strategies}
  COMMENT "Listing the strategies" VERBATIM)
target_sources(murmur_answers PRIVATE ${strategy_list})

set(weights ${CMAKE_CURRENT_SOURCE_DIR}/kind/weights.bin)
set(embed_weights ${PROJECT_SOURCE_DIR}/cmake/embed_weights.cmake)
set(weights_source ${CMAKE_CURRENT_BINARY_DIR}/sentence_weights.cc)
add_custom_command(OUTPUT ${weights_source} DEPENDS ${weights} ${embed_weights}
  COMMAND ${CMAKE_COMMAND} -DWEIGHTS=${weights} -DOUT=${weights_source} -P ${embed_weights}
  COMMENT "Embedding the sentence model" VERBATIM)
target_sources(murmur_answers PRIVATE ${weights_source})
