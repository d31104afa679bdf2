murmur_module(base LIBRARIES Boost::headers ICU::uc uchardet)
