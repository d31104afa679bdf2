murmur_module(documents
  DEPENDS base json platform prompt language
  LIBRARIES ICU::i18n ICU::uc LibXml2::LibXml2 libzip libgumbo libstb ZLIB::ZLIB)
