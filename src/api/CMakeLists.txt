murmur_module(api MOSTLY_WAITS DEPENDS base json prompt wire queueing answers table LIBRARIES Boost::json)
