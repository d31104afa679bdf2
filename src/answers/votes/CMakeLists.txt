murmur_module(votes DEPENDS base prompt language kind LIBRARIES ICU::i18n ICU::uc)
