add_library(faulty_backend MODULE EXCLUDE_FROM_ALL faulty_backend.cc)
target_include_directories(faulty_backend SYSTEM PRIVATE
  ${murmur_llama_cpp}/ggml/include ${murmur_llama_cpp}/ggml/src)
target_link_libraries(faulty_backend PRIVATE murmur_flags ${CMAKE_DL_LIBS})
