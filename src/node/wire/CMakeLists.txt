murmur_module(wire DEPENDS base prompt)
