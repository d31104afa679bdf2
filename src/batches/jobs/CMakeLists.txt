murmur_module(jobs MOSTLY_WAITS
  DEPENDS base platform gossip crypto
  LIBRARIES SQLite3::SQLite3 Threads::Threads
  TEST_LABELS unit net)
