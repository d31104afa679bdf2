murmur_module(gossip DEPENDS base)
