murmur_module(document DEPENDS base prompt LIBRARIES ICU::uc)
