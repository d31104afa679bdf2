murmur_module(answers DEPENDS base prompt language kind votes table LIBRARIES ICU::i18n ICU::uc)

file(GLOB strategies CONFIGURE_DEPENDS strategies/*.cc)
set(list_strategies ${PROJECT_SOURCE_DIR}/cmake/list_strategies.cmake)
set(strategy_list ${CMAKE_CURRENT_BINARY_DIR}/strategy_list.cc)
add_custom_command(OUTPUT ${strategy_list} DEPENDS ${strategies} ${list_strategies}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/strategies -DOUT=${strategy_list}
    -P ${list_strategies}
  COMMENT "Listing the strategies" VERBATIM)
target_sources(murmur_answers PRIVATE ${strategy_list})

foreach(language IN ITEMS English Chinese Japanese Russian Arabic Hindi Korean Thai)
  string(TOLOWER ${language} file)
  murmur_embed(answers exam/questions/${file}.txt moa::exam::k${language}Text)
endforeach()
murmur_embed(answers exam/questions/calls.txt moa::exam::kCallCasesText)
