murmur_module(calls MOSTLY_WAITS DEPENDS base json LIBRARIES Boost::json valijson ICU::i18n ICU::uc)
