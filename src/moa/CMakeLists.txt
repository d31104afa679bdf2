murmur_module(moa DEPENDS base prompt document LIBRARIES ICU::i18n ICU::uc)

file(GLOB strategies CONFIGURE_DEPENDS strategies/*.cc)
set(list_strategies ${PROJECT_SOURCE_DIR}/cmake/list_strategies.cmake)
set(strategy_list ${CMAKE_CURRENT_BINARY_DIR}/strategy_list.cc)
add_custom_command(OUTPUT ${strategy_list} DEPENDS ${strategies} ${list_strategies}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/strategies -DOUT=${strategy_list}
    -P ${list_strategies}
  COMMENT "Listing the strategies" VERBATIM)
set_source_files_properties(${strategy_list} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(murmur_moa PRIVATE ${strategy_list})
