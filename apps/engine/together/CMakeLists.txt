add_library(murmur_engine_together OBJECT graph.cc messages.cc model.cc partner.cc pipeline.cc
  plan.cc together.cc writer.cc)
target_link_libraries(murmur_engine_together PRIVATE murmur_flags
  PUBLIC murmur_engine_chat murmur_engine_threads)
target_compile_definitions(murmur_engine_together PRIVATE
  $<TARGET_PROPERTY:server-context,COMPILE_DEFINITIONS>)
# Its time goes to ggml and the kernel.
target_compile_options(murmur_engine_together PRIVATE $<$<CONFIG:Release>:-O1>)
murmur_unity_build(murmur_engine_together)
