murmur_module(intervals DEPENDS base)
