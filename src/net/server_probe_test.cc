#include "net/server_probe.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

namespace murmur::net {
namespace {

bool counts_as_home(const Endpoint& server) {
  boost::asio::io_context io;
  auto result = boost::asio::co_spawn(io, is_at_home(server), boost::asio::use_future);
  io.run();
  return result.get();
}

// It only looks at the addresses, and sends nothing there.
TEST(ServerAtHome, HasAnAddressOfThisMachineOrOfAPrivateNetwork) {
  for (const char* host : {"localhost", "127.0.0.2", "::1", "10.1.2.3", "172.31.0.9", "192.168.7.7",
                           "100.101.1.2", "fd12::9"}) {
    EXPECT_TRUE(counts_as_home({.host = host})) << host;
  }
  EXPECT_TRUE(counts_as_home({.socket_path = "/run/engine.sock"}));
  for (const char* host : {"203.0.113.7", "172.32.0.9", "100.128.0.1", "2001:db8::7"}) {
    EXPECT_FALSE(counts_as_home({.host = host})) << host;
  }
}

}  // namespace
}  // namespace murmur::net
