find_package(ICU REQUIRED COMPONENTS uc)
murmur_module(document DEPENDS base prompt LIBRARIES ICU::uc)
