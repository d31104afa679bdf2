murmur_module(platform MOSTLY_WAITS DEPENDS base LIBRARIES ICU::uc uchardet)
