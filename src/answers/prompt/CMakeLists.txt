murmur_module(prompt DEPENDS base)
