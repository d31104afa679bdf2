murmur_module(lending MOSTLY_WAITS
  DEPENDS base split platform json crypto net engine models
  LIBRARIES Boost::headers Boost::json Threads::Threads
  TEST_LABELS unit net)
