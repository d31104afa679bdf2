add_executable(murmur main.cc)
target_link_libraries(murmur PRIVATE murmur_flags murmur_cli murmur_documents murmur_version)

if(MURMUR_BUNDLED_ENGINE)
  murmur_engine_sources(murmur ${murmur_own_level})
  target_compile_definitions(murmur PRIVATE MURMUR_HAS_ENGINE)
  if(MURMUR_PORTABLE)
    target_compile_definitions(murmur PRIVATE MURMUR_PORTABLE)
  endif()
endif()

target_compile_definitions(murmur PRIVATE
  MURMUR_LLAMA_CPP_VERSION="${murmur_llama_cpp_version}"
  MURMUR_LLAMA_CPP_ORIGIN="${murmur_llama_cpp_origin}"
  MURMUR_COMPILER="${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
