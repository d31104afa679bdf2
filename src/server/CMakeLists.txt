murmur_module(server MOSTLY_WAITS
  DEPENDS base platform json version membership prompt wire language answers votes api crypto net jobs sheet
  LIBRARIES Boost::headers Boost::json Threads::Threads
  TEST_DEPENDS peer
  TEST_LABELS unit net)

include(${PROJECT_SOURCE_DIR}/cmake/page.cmake)
set(page_files ${CMAKE_CURRENT_BINARY_DIR}/page_files.cc)
murmur_page(${page_files})
target_sources(murmur_server PRIVATE ${page_files})

target_compile_definitions(murmur_server PRIVATE MURMUR_VERSION="${PROJECT_VERSION}")
