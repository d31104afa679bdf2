murmur_module(platform MOSTLY_WAITS DEPENDS base
  LIBRARIES Boost::headers OpenSSL::SSL Threads::Threads)

# Asio is compiled once, in sockets.cc, for every module that links this one. That saves seconds for
# each of their source files.
target_compile_definitions(murmur_platform PUBLIC BOOST_ASIO_SEPARATE_COMPILATION)

if(WIN32)
  # With select(), a socket can be waited for and handed to another thread, as on the other systems.
  target_compile_definitions(murmur_platform PUBLIC BOOST_ASIO_DISABLE_IOCP
    NOGDI WIN32_LEAN_AND_MEAN)  # fewer macros with everyday names

  target_link_libraries(murmur_platform PUBLIC ws2_32 mswsock iphlpapi crypt32)
  add_library(murmur_manifest OBJECT windows/manifest.rc)
  target_sources(murmur_platform INTERFACE
    $<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:$<TARGET_OBJECTS:murmur_manifest>>)
elseif(APPLE)
  target_link_libraries(murmur_platform PRIVATE libedit)
else()
  target_link_libraries(murmur_platform PRIVATE libedit seccomp_library ${CMAKE_DL_LIBS})
endif()

if(MURMUR_TESTS AND LINUX AND CMAKE_CROSSCOMPILING_EMULATOR)
  set_tests_properties(platform PROPERTIES ENVIRONMENT MURMUR_TEST_EMULATED=1)
endif()
