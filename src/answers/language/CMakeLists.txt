murmur_module(language DEPENDS base prompt LIBRARIES ICU::i18n ICU::uc libmd4c libcld2)
