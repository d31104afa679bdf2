add_subdirectory(exam_question)
add_subdirectory(kinds)
add_subdirectory(tiny_gguf)
