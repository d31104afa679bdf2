murmur_module(gguf DEPENDS base)
