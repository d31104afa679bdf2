murmur_module(documents
  DEPENDS base json platform prompt language
  LIBRARIES ICU::i18n ICU::uc LibXml2::LibXml2 libzip libgumbo libcld2 libstb ZLIB::ZLIB)
