add_subdirectory(kinds)
add_subdirectory(tiny_gguf)
