murmur_module(batch DEPENDS base text answers)
