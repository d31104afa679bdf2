murmur_module(calls MOSTLY_WAITS DEPENDS base json language
  LIBRARIES Boost::json valijson ICU::i18n ICU::uc)
