murmur_module(engine MOSTLY_WAITS
  DEPENDS base json calls platform prompt split api net
  LIBRARIES Boost::headers Boost::json Threads::Threads
  TEST_LABELS unit net)
