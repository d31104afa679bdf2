murmur_module(documents
  DEPENDS base json platform prompt document
  LIBRARIES ICU::uc LibXml2::LibXml2 libzip uchardet)
