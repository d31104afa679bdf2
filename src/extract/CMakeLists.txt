murmur_module(extract
  DEPENDS base json files prompt document
  LIBRARIES ICU::uc LibXml2::LibXml2 libzip uchardet)
