murmur_module(daemon MOSTLY_WAITS
  DEPENDS base version platform split arranging prompt language documents wire gossip membership queueing answers votes node batch jobs json sheet api crypto pairing net peer engine models lending server
  LIBRARIES Boost::headers Boost::json spdlog::spdlog Threads::Threads)
