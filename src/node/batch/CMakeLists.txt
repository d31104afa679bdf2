murmur_module(batch DEPENDS base language answers votes)
