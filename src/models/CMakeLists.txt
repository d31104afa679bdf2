murmur_module(models MOSTLY_WAITS
  DEPENDS base json platform split arranging crypto net engine gguf
  LIBRARIES Boost::headers Boost::json CURL::libcurl OpenSSL::SSL SQLite3::SQLite3 tomlplusplus::tomlplusplus)
murmur_embed(models catalogue.toml models::kBuiltInCatalogue)
