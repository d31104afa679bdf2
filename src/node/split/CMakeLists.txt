murmur_module(split DEPENDS base)
