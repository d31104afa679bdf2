murmur_module(gossip DEPENDS base LIBRARIES ZLIB::ZLIB)
