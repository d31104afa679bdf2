murmur_module(api MOSTLY_WAITS DEPENDS base json calls prompt wire queueing answers table LIBRARIES Boost::json)
