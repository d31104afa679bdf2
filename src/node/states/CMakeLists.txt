murmur_module(states DEPENDS base prompt)
