#include "platform/accounts.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>

namespace murmur::platform {
namespace {

using boost::asio::ip::make_address;
using boost::asio::ip::tcp;

class ConnectedAccount : public testing::Test {
 protected:
  /// Connects `client_` to the listener, which it knows by this address.
  void connect(const char* address) {
    client_.connect({make_address(address), listener_.local_endpoint().port()});
    listener_.accept(server_);
  }

  /// Returns whether the client's socket exists; without IPv6 it may not.
  bool open(const tcp& protocol) {
    boost::system::error_code error;
    client_.open(protocol, error);
    return !error;
  }

  bool bind_to_loopback_device() {
    return ::setsockopt(client_.native_handle(), SOL_SOCKET, SO_BINDTODEVICE, "lo", 3) == 0;
  }

  std::optional<AccountId> account() {
    return connected_account(server_.remote_endpoint(), server_.local_endpoint());
  }

  boost::asio::io_context context_;
  tcp::acceptor listener_{context_, {make_address("127.0.0.1"), 0}};
  tcp::socket client_{context_};
  tcp::socket server_{context_};
};

TEST_F(ConnectedAccount, IsKnownWhileTheClientCanReceive) {
  connect("127.0.0.1");
  EXPECT_EQ(account(), ::geteuid());
  client_.shutdown(tcp::socket::shutdown_send);
  EXPECT_EQ(account(), ::geteuid());
}

TEST_F(ConnectedAccount, OfAClosedSocketIsNotRoot) {
  connect("127.0.0.1");
  client_.close();
  EXPECT_EQ(account(), std::nullopt);
}

TEST_F(ConnectedAccount, IsNotThatOfAListenerAtTheClientsPort) {
  EXPECT_EQ(connected_account(listener_.local_endpoint(), {make_address("127.0.0.1"), 9}),
            std::nullopt);
}

TEST_F(ConnectedAccount, IsKnownForAMappedAddress) {
  if (!open(tcp::v6())) { GTEST_SKIP() << "this needs IPv6"; }
  connect("::ffff:127.0.0.1");
  EXPECT_EQ(account(), ::geteuid());
}

// Only the tables in /proc have such sockets.
TEST_F(ConnectedAccount, IsKnownForASocketThatIsBoundToADevice) {
  if (!open(tcp::v4()) || !bind_to_loopback_device()) { GTEST_SKIP() << "this needs Linux 5.7"; }
  connect("127.0.0.1");
  EXPECT_EQ(account(), ::geteuid());
  client_.close();
  EXPECT_EQ(account(), std::nullopt);
}

TEST_F(ConnectedAccount, IsKnownForAMappedAddressOnADevice) {
  if (!open(tcp::v6()) || !bind_to_loopback_device()) { GTEST_SKIP() << "this needs IPv6"; }
  connect("::ffff:127.0.0.1");
  EXPECT_EQ(account(), ::geteuid());
}

TEST(OwnsThisProcess, HoldsForItsAccountAndRootOnly) {
  EXPECT_TRUE(owns_this_process(::geteuid()));
  EXPECT_TRUE(owns_this_process(kRoot));
  EXPECT_FALSE(owns_this_process(61502));
}

}  // namespace
}  // namespace murmur::platform
