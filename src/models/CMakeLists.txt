murmur_module(models MOSTLY_WAITS
  DEPENDS base json platform split crypto net engine gguf
  LIBRARIES Boost::headers Boost::json CURL::libcurl OpenSSL::SSL)
