murmur_module(queueing DEPENDS base)
