murmur_module(text DEPENDS base prompt LIBRARIES ICU::uc libmd4c)
