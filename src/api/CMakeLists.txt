murmur_module(api MOSTLY_WAITS DEPENDS base json prompt wire queueing answers LIBRARIES Boost::json)
