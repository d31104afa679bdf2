murmur_module(membership DEPENDS base gossip)
