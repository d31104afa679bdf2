murmur_module(sheet DEPENDS base platform json)
