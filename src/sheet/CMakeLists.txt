murmur_module(sheet DEPENDS base files json)
