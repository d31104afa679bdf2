murmur_module(crypto MOSTLY_WAITS DEPENDS base gossip LIBRARIES OpenSSL::Crypto)
