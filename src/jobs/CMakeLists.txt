murmur_module(jobs MOSTLY_WAITS
  DEPENDS base files
  LIBRARIES SQLite::SQLite3 Threads::Threads
  TEST_LABELS unit net)
