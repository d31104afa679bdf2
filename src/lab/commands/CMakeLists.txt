murmur_module(commands MOSTLY_WAITS
  DEPENDS base json version platform wire answers sim api eval engine net daemon cli
  LIBRARIES Boost::headers Boost::json Threads::Threads)
