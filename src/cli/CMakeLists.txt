murmur_module(cli MOSTLY_WAITS
  DEPENDS base json platform split arranging wire gossip queueing answers table api crypto pairing net peer engine models
    language documents sheet server daemon
  LIBRARIES CLI11::CLI11 Boost::headers Boost::json Boost::url  Threads::Threads)
target_link_libraries(murmur_cli PRIVATE tomlplusplus::tomlplusplus utf8proc ICU::uc)
