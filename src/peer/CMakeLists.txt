murmur_module(peer MOSTLY_WAITS
  DEPENDS base prompt wire gossip membership api crypto net
  LIBRARIES Boost::headers Threads::Threads
  TEST_LABELS unit net)
