murmur_module(language DEPENDS base prompt LIBRARIES ICU::uc libmd4c)
