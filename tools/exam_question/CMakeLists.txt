add_executable(exam_question main.cc)
target_link_libraries(exam_question PRIVATE murmur_flags murmur_moa)
