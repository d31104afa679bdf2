murmur_module(arranging DEPENDS base)
