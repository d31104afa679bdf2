murmur_module(extract
  DEPENDS base files prompt document
  LIBRARIES ICU::uc LibXml2::LibXml2 libzip uchardet)
