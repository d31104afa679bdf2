murmur_module(json MOSTLY_WAITS DEPENDS base LIBRARIES Boost::json)
