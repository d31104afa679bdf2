murmur_module(eval MOSTLY_WAITS DEPENDS base intervals platform answers votes node prompt wire
  LIBRARIES Boost::json)
target_link_libraries(murmur_eval PRIVATE utf8proc)
