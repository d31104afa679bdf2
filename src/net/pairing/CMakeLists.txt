murmur_module(pairing MOSTLY_WAITS DEPENDS base gossip crypto)
