murmur_module(answers DEPENDS base prompt language LIBRARIES ICU::i18n ICU::uc)

file(GLOB strategies CONFIGURE_DEPENDS strategies/*.cc)
set(list_strategies ${PROJECT_SOURCE_DIR}/cmake/list_strategies.cmake)
set(strategy_list ${CMAKE_CURRENT_BINARY_DIR}/strategy_list.cc)
add_custom_command(OUTPUT ${strategy_list} DEPENDS ${strategies} ${list_strategies}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/strategies -DOUT=${strategy_list}
    -P ${list_strategies}
  COMMENT "Listing the strategies" VERBATIM)
target_sources(murmur_answers PRIVATE ${strategy_list})

set(embed_weights ${PROJECT_SOURCE_DIR}/cmake/embed_weights.cmake)
set(model_files kind/weights.bin kind/requests.bin kind/replies.bin kind/cues.bin
  reading/table/translations.txt)
set(model_names kSentenceWeights kRequestWeights kReplyWeights kCueWeights kTranslations)
foreach(file name IN ZIP_LISTS model_files model_names)
  set(weights ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  add_custom_command(OUTPUT ${source} DEPENDS ${weights} ${embed_weights}
    COMMAND ${CMAKE_COMMAND} -DWEIGHTS=${weights} -DNAME=${name} -DOUT=${source} -P ${embed_weights}
    COMMENT "Embedding ${file}" VERBATIM)
  target_sources(murmur_answers PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endforeach()
